package org.rmqtt.config.key;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.MoreKeys;

/**
 * The shipped bundles whose classes the key declarations of other jars use. Each is loaded once. A library that declares keys itself
 * sees the API and its own library; any other sees only the shared libraries. Thread-safe.
 */
final class Libraries {
    /** The header with the symbolic name of a jar's library. */
    private static final String HEADER = "RMQTT-Keys-Library";

    private final List<BundleJar> shipped;
    private final SharedLibraries shared;
    private final Map<String, Library> loaded = new HashMap<>();

    /** The classes and files of one library. */
    interface Library {
        boolean exports(String className) throws IOException;

        Class<?> loadClass(String name) throws ClassNotFoundException;

        /** The content of a file, such as a page of the manual, or null. */
        default byte @Nullable [] entry(String name) throws IOException {
            return null;
        }
    }

    Libraries(List<BundleJar> shipped, SharedLibraries shared) {
        this.shared = shared;
        this.shipped = shipped;
    }

    /** A new class loader for a jar with these headers. */
    JarClasses classesOf(BundleJar jar, Attributes headers) throws IOException {
        String name = headers.getValue(HEADER);
        return new JarClasses(jar, name == null ? null : library(name), headers.getValue("Bundle-ClassPath"), shared);
    }

    private synchronized @Nullable Library library(String name) throws IOException {
        for (BundleJar jar : shipped) {
            if (jar.name().startsWith(name + "-") && !loaded.containsKey(name)) {
                Attributes headers = jar.headers();
                loaded.put(
                        name,
                        headers.getValue(MoreKeys.HEADER) == null
                                ? new LibraryClasses(name, jar, shared)
                                : classesOf(jar, headers));
            }
        }
        return loaded.get(name);
    }
}
