package org.rmqtt.auth.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

@EnabledIfSystemProperty(named = "user.name", matches = "root")
class ServiceOwnerTest {
    private static final int SERVICE = 4242;

    @TempDir
    Path directory;

    private Path file;

    @BeforeEach
    void createFile() throws IOException {
        file = Files.writeString(directory.resolve("passwd"), "ada:x\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void theToolLeavesTheFileToTheOwnerOfItsDirectory() throws IOException {
        Files.setAttribute(directory, "unix:uid", SERVICE);
        PrintStream out = new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8);
        assertThat(PasswdTool.run(new String[] {"delete", file.toString(), "ada"}, out, out))
                .isZero();
        assertThat(Files.getAttribute(file, "unix:uid")).isEqualTo(SERVICE);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void inADirectoryOfRootTheDefaultUserGetsTheFileIfItExists() throws IOException {
        assertThat(ServiceOwner.transfer(file, "no-such-user")).isEmpty();
        assertThat(ServiceOwner.transfer(file, "nobody")).contains("nobody");
        assertThat(Files.getOwner(file).getName()).isEqualTo("nobody");
    }

    @Test
    void aFileThatIsSharedWithAGroupKeepsItsOwner() throws IOException {
        Files.setAttribute(file, "unix:gid", SERVICE);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertThat(ServiceOwner.transfer(file, "nobody")).isEmpty();
    }

    @Test
    void aLinkIsNotFollowed() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), file);
        assertThat(ServiceOwner.transfer(link, "nobody")).isEmpty();
        assertThat(Files.getOwner(file).getName()).isEqualTo("root");
    }
}
