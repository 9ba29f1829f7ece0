package org.rmqtt.config.key;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jetbrains.annotations.Nullable;

/** The shipped bundles of third-party libraries, by the packages that they export. Their manifests are read on first use. Thread-safe. */
final class SharedLibraries {
    private final List<BundleJar> jars;
    private final Map<String, LibraryClasses> exporters = new HashMap<>();

    SharedLibraries(List<BundleJar> jars) {
        this.jars = jars;
    }

    Class<?> loadClass(String name) throws ClassNotFoundException {
        try {
            LibraryClasses exporter = exporterOf(name.substring(0, Math.max(0, name.lastIndexOf('.'))));
            if (exporter == null || exporter.bytes(name) == null) {
                throw new ClassNotFoundException(name);
            }
            return exporter.loadClass(name);
        } catch (IOException e) {
            throw new ClassNotFoundException(name + ": " + e.getMessage(), e);
        }
    }

    private synchronized @Nullable LibraryClasses exporterOf(String packageName) throws IOException {
        if (exporters.isEmpty()) {
            for (BundleJar jar : jars) {
                String exports = Objects.requireNonNullElse(jar.headers().getValue("Export-Package"), "");
                LibraryClasses classes = new LibraryClasses(jar.name(), jar, this);
                for (String clause : exports.replaceAll("\"[^\"]*\"", "").split(",", -1)) {
                    exporters.putIfAbsent(clause.split(";", 2)[0].strip(), classes);
                }
            }
        }
        return exporters.get(packageName);
    }
}
