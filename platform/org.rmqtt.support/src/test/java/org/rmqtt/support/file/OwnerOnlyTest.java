package org.rmqtt.support.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

class OwnerOnlyTest {
    @TempDir
    Path directory;

    private static Path withMode(Path path, String octal) throws IOException {
        return Files.setAttribute(path, "unix:mode", Integer.parseInt(octal, 8));
    }

    private static String mode(Path path) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") & 0xfff);
    }

    @Test
    void restrictsANewAndAnExistingDirectory() throws IOException {
        assertThat(mode(OwnerOnly.createDirectory(directory.resolve("a/b")))).isEqualTo("700");
        assertThat(mode(OwnerOnly.createDirectory(withMode(directory, "755")))).isEqualTo("700");
    }

    @Test
    void leavesASharedDirectoryUnchanged() throws IOException {
        assertThat(OwnerOnly.restrictDirectory(withMode(directory, "1777"))).isFalse();
        assertThat(mode(directory)).isEqualTo("1777");
    }

    @Test
    @EnabledIfSystemProperty(named = "user.name", matches = "root")
    void leavesTheDirectoryOfAnotherUserUnchanged() throws IOException {
        Files.setAttribute(withMode(directory, "775"), "unix:uid", 4242);
        assertThat(OwnerOnly.restrictDirectory(directory)).isFalse();
        assertThat(mode(directory)).isEqualTo("775");
    }

    @Test
    void aNewFileDoesNotInheritTheModeOfALeftover() throws IOException {
        Path file = withMode(Files.writeString(directory.resolve("backup.tmp"), "old"), "644");
        assertThat(OwnerOnly.createFile(file)).isEmptyFile();
        assertThat(mode(file)).isEqualTo("600");
    }

    @Test
    void worksWithoutPosixPermissions() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
            Path file = OwnerOnly.createFile(
                    OwnerOnly.createDirectory(zip.getPath("/data")).resolve("file"));
            OwnerOnly.restrictFile(file);
            assertThat(Files.exists(file)).isTrue();
        }
    }
}
