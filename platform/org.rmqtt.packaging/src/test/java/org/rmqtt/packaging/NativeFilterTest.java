package org.rmqtt.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeFilterTest {
    @Test
    void onlyTheNativeCodeOfOnePlatformRemains(@TempDir Path directory) throws Exception {
        byte[] codec = Jars.of(
                "Windows.class",
                "any.so",
                "linux/aarch64/z.so",
                "linux/arm/z.so",
                "linux/amd64/z.so",
                "FreeBSD/aarch64/z.so",
                "Mac/aarch64/z.dylib");
        Path file = Files.write(
                directory.resolve("rmqtt.jar"),
                Jars.of(Map.of(
                        "bundles/codec.jar", codec,
                        "bundles/n-linux-aarch_64.jar", Jars.of("n_aarch_64.so"),
                        "bundles/n-osx-aarch_64.jar", Jars.of("n.jnilib"),
                        "bundles/index",
                                "0 *codec.jar\n0 *n-linux-aarch_64.jar\n0 *n-osx-aarch_64.jar\n".getBytes(UTF_8))));

        NativeFilter.main(new String[] {file.toString(), "arm64"});

        try (FileSystem jar = FileSystems.newFileSystem(file);
                FileSystem nested = FileSystems.newFileSystem(jar.getPath("bundles/codec.jar"));
                Stream<Path> entries = Files.walk(nested.getPath("/"))) {
            assertThat(Files.readString(jar.getPath("bundles/index")))
                    .matches("\\w{32} \\*codec.jar\\R\\w{32} \\*n-linux-aarch_64.jar\\R");
            assertThat(entries.filter(Files::isRegularFile).map(Path::toString))
                    .containsExactlyInAnyOrder("/Windows.class", "/any.so", "/linux/aarch64/z.so");
        }
    }
}
