package org.rmqtt.launcher.startup;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class BundleStoreFormatTest {
    @FormatSample(file = "files-that-earlier-releases-ignore/bundles.txt", writers = BundleStore.class)
    void update(Sample sample, @TempDir Path jar, @TempDir Path data) throws Exception {
        Path bundles = Files.createDirectory(jar.resolve("bundles"));
        Files.writeString(bundles.resolve("a.jar"), "bundle");
        sample.mask("since=\\d{13}", "since=<millis>");

        // BundleStore reads the bundles of its own class loader, and only the executable jar has some.
        URL[] path = {
            jar.toUri().toURL(),
            BundleStore.class.getProtectionDomain().getCodeSource().getLocation()
        };
        try (URLClassLoader loader = new URLClassLoader(path, null)) {
            for (String index : List.of("digest1 *a.jar\n", "digest2 *a.jar\n")) {
                Files.writeString(bundles.resolve("index"), index);
                loader.loadClass(BundleStore.class.getName())
                        .getMethod("prepare", Path.class)
                        .invoke(null, data);
            }
        }
        sample.addFiles(data);
    }
}
