package org.rmqtt.config.key;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

/** The jar of a bundle in the framework. Reading it does not resolve the bundle. */
public final class InstalledBundle implements BundleJar {
    private final Bundle bundle;

    private InstalledBundle(Bundle bundle) {
        this.bundle = bundle;
    }

    /** The catalog of the launcher's bundle directory. Another launcher, such as bnd's, has installed all bundles instead. */
    public static PluginCatalog catalog(BundleContext context) {
        String directory = context.getProperty(PluginCatalog.FOLDER);
        String deployed = context.getProperty(PluginCatalog.DEPLOYED);
        return directory != null
                ? PluginCatalog.inFolder(directory, deployed)
                : new PluginCatalog(Stream.of(context.getBundles()).map(InstalledBundle::new), deployed);
    }

    @Override
    public String name() {
        return bundle.getSymbolicName() + "-" + bundle.getVersion() + ".jar";
    }

    @Override
    public byte @Nullable [] scan(String entry) throws IOException {
        URL found = bundle.getEntry(entry);
        if (found == null) {
            return null;
        }
        try (InputStream in = found.openStream()) {
            return in.readAllBytes();
        }
    }

    /** The framework gives no access to the jar itself, so this packs the entries again. */
    @Override
    public InputStream open() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream jar = new ZipOutputStream(bytes)) {
            jar.setLevel(Deflater.NO_COMPRESSION);
            pack("/", jar);
        }
        return new ByteArrayInputStream(bytes.toByteArray());
    }

    private void pack(String directory, ZipOutputStream jar) throws IOException {
        for (String path : Collections.list(
                Objects.requireNonNullElse(bundle.getEntryPaths(directory), Collections.<String>emptyEnumeration()))) {
            if (path.endsWith("/")) {
                pack(path, jar);
            } else {
                jar.putNextEntry(new ZipEntry(path));
                jar.write(Objects.requireNonNull(read(path)));
            }
        }
    }
}
