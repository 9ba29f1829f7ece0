package org.rmqtt.config.key;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;

class BundleJarTest {
    @Test
    void aBundleInsideTheExecutableJarIsInflatedOnceForAllEntries() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry("first"));
            zip.write(1);
            zip.putNextEntry(new ZipEntry("second"));
            zip.write(2);
        }
        AtomicInteger opened = new AtomicInteger();
        ClassLoader executableJar = new ClassLoader() {
            @Override
            public InputStream getResourceAsStream(String name) {
                opened.incrementAndGet();
                return new ByteArrayInputStream(bytes.toByteArray());
            }
        };
        BundleJar jar = new BundleJar.Packed(executableJar, "bundles/a.jar");

        assertThat(jar.read("second")).containsExactly(2);
        assertThat(jar.read("first")).containsExactly(1);
        assertThat(jar.read("absent")).isNull();
        assertThat(opened).hasValue(1);
    }
}
