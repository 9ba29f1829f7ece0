package org.rmqtt.config.key;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.SoftReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;

/** The jar of a bundle that need not be installed. It is open only while an entry is read. */
interface BundleJar {
    /** The name of the file, which begins with that of the bundle. */
    String name();

    /** The bytes of an entry, or null if there is none. */
    default byte[] read(String entry) throws IOException {
        return scan(entry);
    }

    /** Opens the jar from its beginning. */
    InputStream open() throws IOException;

    /** The main section of the manifest. The manifest comes first, so this is quicker than opening the index. */
    default Attributes headers() throws IOException {
        byte[] manifest = scan(JarFile.MANIFEST_NAME);
        return manifest == null
                ? new Attributes()
                : new Manifest(new ByteArrayInputStream(manifest)).getMainAttributes();
    }

    /** As {@link #read}, by going through the entries in order. */
    default byte[] scan(String entry) throws IOException {
        try (ZipInputStream jar = new ZipInputStream(open())) {
            for (ZipEntry each = jar.getNextEntry(); each != null; each = jar.getNextEntry()) {
                if (each.getName().equals(entry)) {
                    return jar.readAllBytes();
                }
            }
            return null;
        }
    }

    /** The bytes of all entries, by name. */
    default Map<String, byte[]> readAll() throws IOException {
        Map<String, byte[]> all = new HashMap<>();
        try (ZipInputStream jar = new ZipInputStream(new BufferedInputStream(open()))) {
            for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
                all.put(entry.getName(), jar.readAllBytes());
            }
        }
        return all;
    }

    /** One that is a file. */
    record Unpacked(Path file) implements BundleJar {
        @Override
        public String name() {
            return file.getFileName().toString();
        }

        @Override
        public InputStream open() throws IOException {
            return Files.newInputStream(file);
        }

        @Override
        public byte[] read(String entry) throws IOException {
            try (ZipFile jar = new ZipFile(file.toFile())) {
                ZipEntry found = jar.getEntry(entry);
                return found == null ? null : jar.getInputStream(found).readAllBytes();
            }
        }
    }

    /** One that is on the {@code Bundle-ClassPath} of another. */
    record Nested(BundleJar outer, String name) implements BundleJar {
        @Override
        public InputStream open() throws IOException {
            byte[] content = outer.read(name);
            return new ByteArrayInputStream(content == null ? new byte[0] : content);
        }
    }

    /** One that is inside the executable jar, and so can only be read from its beginning. It caches its entries. */
    final class Packed implements BundleJar {
        private final ClassLoader loader;
        private final String resource;
        private SoftReference<Map<String, byte[]>> entries = new SoftReference<>(null);

        Packed(ClassLoader loader, String resource) {
            this.loader = loader;
            this.resource = resource;
        }

        @Override
        public synchronized byte[] read(String entry) throws IOException {
            Map<String, byte[]> all = entries.get();
            if (all == null) {
                all = readAll();
                entries = new SoftReference<>(all);
            }
            return all.get(entry);
        }

        @Override
        public String name() {
            return resource.substring(resource.lastIndexOf('/') + 1);
        }

        @Override
        public InputStream open() throws IOException {
            InputStream in = loader.getResourceAsStream(resource);
            if (in == null) {
                throw new IOException("resource not found: " + resource);
            }
            return in;
        }
    }
}
