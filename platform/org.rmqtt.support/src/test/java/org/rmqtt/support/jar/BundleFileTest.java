package org.rmqtt.support.jar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BundleFileTest {
    private static final int JAVA_8 = 52;
    private static final int JAVA_83 = 127;

    @TempDir
    Path directory;

    /** A bundle with one class for each major version. */
    private Path jar(int compression, int... majors) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Bundle-SymbolicName", "com.example; singleton:=true");
        Path file = Files.createTempFile(directory, "bundle", ".jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            out.setLevel(compression);
            for (int major : majors) {
                out.putNextEntry(new JarEntry("C" + major + ".class"));
                out.write(new byte[] {-54, -2, -70, -66, 0, 0, 0, (byte) major});
            }
        }
        return file;
    }

    @Test
    void classesForANewerJavaAreRejectedOnlyIfThereAreNoOthers() throws IOException {
        assertThat(BundleFile.verify(jar(Deflater.BEST_SPEED, JAVA_8, JAVA_83)).symbolicName())
                .isEqualTo("com.example");
        assertThatThrownBy(() -> BundleFile.verify(jar(Deflater.BEST_SPEED, JAVA_83)))
                .hasMessageStartingWith("requires Java 83");
    }

    @Test
    void theFingerprintDependsOnTheEntriesButNotOnTheirOrderOrCompression() throws IOException {
        BundleFile jar = BundleFile.read(jar(Deflater.BEST_SPEED, JAVA_8, JAVA_83));

        assertThat(jar.isSameAs(BundleFile.read(jar(Deflater.NO_COMPRESSION, JAVA_83, JAVA_8))))
                .isTrue();
        assertThat(jar.isSameAs(BundleFile.read(jar(Deflater.BEST_SPEED, JAVA_8))))
                .isFalse();
    }

    @Test
    void aJarIsInvalidWhereverItIsTruncated() throws IOException {
        Path file = jar(Deflater.BEST_SPEED, JAVA_8);
        byte[] whole = Files.readAllBytes(file);
        for (int length = 0; length < whole.length; length++) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThatThrownBy(() -> BundleFile.verify(file))
                    .as("%d bytes", length)
                    .isInstanceOf(InvalidJarException.class);
        }
        assertThat(BundleFile.peekSymbolicName(file)).contains("com.example");
    }
}
