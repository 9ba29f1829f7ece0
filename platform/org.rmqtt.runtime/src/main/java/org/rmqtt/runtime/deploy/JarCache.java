package org.rmqtt.runtime.deploy;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleRevision;
import org.rmqtt.support.jar.BundleFile;

/** Private copies of the jars of installed bundles, which nobody overwrites. They last as long as the process. Not thread-safe. */
record JarCache(Path directory) {
    static final String REFERENCE = "reference:";

    /** Copies a jar that has been verified. Fails if the file has changed since. */
    BundleFile copy(BundleFile jar) throws IOException {
        BundleFile copy = BundleFile.read(Files.copy(jar.file(), newFile(), StandardCopyOption.REPLACE_EXISTING));
        if (!copy.isSameAs(jar)) {
            throw new IOException("the file has changed while it was read");
        }
        return copy;
    }

    /** Copies and verifies a jar. */
    BundleFile download(String url) throws IOException {
        Path file = newFile();
        try (InputStream in = URI.create(url.replace(" ", "%20")).toURL().openStream()) {
            Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
        }
        return BundleFile.verify(file);
    }

    /** The jar with which the launcher has installed a bundle. */
    static BundleFile shipped(String location) throws IOException {
        return BundleFile.read(Path.of(URI.create(location.substring(REFERENCE.length()))));
    }

    /** Rebuilds the jar of a bundle's current revision, which the framework does not hand out. */
    BundleFile snapshot(Bundle bundle) throws IOException {
        Path file = newFile();
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        try (ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
            out.setLevel(Deflater.NO_COMPRESSION);
            addEntries(bundle, "/", out);
            if (!Objects.equals(revision, bundle.adapt(BundleRevision.class))) {
                // a revision that has been closed seems to have no entries
                throw new IOException("the bundle has changed while it was read");
            }
        }
        return BundleFile.verify(file);
    }

    private static void addEntries(Bundle bundle, String parent, ZipOutputStream out) throws IOException {
        Enumeration<String> paths = bundle.getEntryPaths(parent);
        for (String path : paths == null ? List.<String>of() : Collections.list(paths)) {
            out.putNextEntry(new ZipEntry(path));
            if (path.endsWith("/")) {
                addEntries(bundle, path, out);
            } else {
                URL entry = bundle.getEntry(path);
                if (entry == null) {
                    throw new IOException("failed to read the entry " + path);
                }
                try (InputStream in = entry.openStream()) {
                    in.transferTo(out);
                }
            }
        }
    }

    boolean contains(BundleFile jar) {
        return jar.file().startsWith(directory);
    }

    private Path newFile() throws IOException {
        return Files.createTempFile(Files.createDirectories(directory), "bundle", ".jar");
    }

    /** Deletes all other copies. */
    void retain(Set<Path> needed) throws IOException {
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.filter(each -> !needed.contains(each)).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
