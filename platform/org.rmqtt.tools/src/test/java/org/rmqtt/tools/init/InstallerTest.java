package org.rmqtt.tools.init;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code InitIT} starts a broker on the files. */
class InstallerTest {
    @TempDir
    Path directory;

    private String install(String... nodes) throws Exception {
        return installFor(Path.of("/etc/rmqtt"), nodes);
    }

    private String installFor(Path installDir, String... nodes) throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        Optional<Path> pem = Optional.of(Files.writeString(directory.resolve("own.pem"), ""));
        Setup setup = new Setup(
                List.of("mqtt"), "ada", pem, pem, "https://a/\"b", List.of(nodes), installDir, Optional.empty(), false);
        new Installer(setup, (file, user, password) -> Files.writeString(file, user))
                .install(directory, new PrintStream(printed, true, UTF_8));
        return printed.toString(UTF_8);
    }

    private static void installServiceWithCa(Path target) throws Exception {
        Optional<Path> none = Optional.empty();
        Path service = Path.of("/etc/rmqtt");
        Setup setup =
                new Setup(List.of("mqtt"), "ada", none, none, "https://a", List.of(), service, Optional.empty(), false);
        new Installer(setup, (file, user, password) -> Files.writeString(file, user))
                .install(target, new PrintStream(new ByteArrayOutputStream(), true, UTF_8));
    }

    private static String mode(Path path) throws Exception {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void otherUsersCanReadOnlyTheCaCertificateOfTheService() throws Exception {
        Path etc = directory.resolve("rmqtt");
        installServiceWithCa(etc);

        assertThat(mode(etc)).isEqualTo("rwx--x--x");
        assertThat(mode(etc.resolve("ca.pem"))).isEqualTo("rw-r--r--");
        try (Stream<Path> all = Files.walk(etc)) {
            List<Path> others =
                    all.skip(1).filter(path -> !path.endsWith("ca.pem")).toList();
            assertThat(others).contains(etc.resolve("ca.key"), etc.resolve("server.key"), etc.resolve("passwd"));
            for (Path path : others) {
                assertThat(mode(path)).as("%s", path).endsWith("------");
            }
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aDirectoryWithOtherFilesKeepsItsMode() throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-x---"));
        Files.writeString(directory.resolve("own.key"), "key");
        installServiceWithCa(directory);

        assertThat(mode(directory)).isEqualTo("rwxr-x---");
    }

    @Test
    void theNodesOfAClusterDifferOnlyInTheirIds() throws Exception {
        install("a", "b", "::1");

        assertThat(directory.resolve("b/rmqtt.toml")).content().contains("node.id = 2\n", "rmqtt-cluster-raft");
        assertThat(directory.resolve("a/plugins/rmqtt-cluster-raft.toml"))
                .content()
                .contains("raft_peer_addrs = [\"1@a:6003\", \"2@b:6003\", \"3@[::1]:6003\"]");
        assertThat(directory.resolve("a/plugins/rmqtt-web-hook.toml")).content().contains("[\"https://a/\\\"b\"]");
        for (String file : List.of("plugins/rmqtt-cluster-raft.toml", NodeFiles.API_FILE, "passwd", "ticket.secret")) {
            assertThat(directory.resolve("a/" + file)).hasSameTextualContentAs(directory.resolve("b/" + file));
        }
    }

    @Test
    void aSingleNodeWithItsOwnCertificateGetsATicketSecretAndNoSecondCertificate() throws Exception {
        install();

        assertThat(directory.resolve("ticket.secret")).content().matches("\\p{XDigit}{64}\n");
        assertThat(directory.resolve("rmqtt.toml"))
                .content()
                .containsPattern("listener.defaults.ticket_secret_file = .*ticket.secret")
                .doesNotContain("ecdsa");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFullStoreEvictsSessionsOnlyOnRequest(boolean evicts) {
        Optional<Path> none = Optional.empty();
        Setup setup = new Setup(
                List.of("mqtt"), "ada", none, none, "https://a", List.of(), directory, Optional.empty(), evicts);

        assertThat(new NodeFiles(setup).of(1).get("rmqtt.toml").lines())
                .filteredOn(line -> line.startsWith("mqtt.store_full.session_expiry_interval = "))
                .hasSize(evicts ? 1 : 0);
    }

    @Test
    void nothingIsWrittenIfOneFileExists() throws Exception {
        Files.writeString(directory.resolve("passwd"), "mine");

        assertThatThrownBy(this::install).hasMessageContaining("passwd exists");

        assertThat(directory.resolve("passwd")).hasContent("mine");
        assertThat(directory.resolve("rmqtt.toml")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"..", "a/b", "a b", "-signer", "a:1883"})
    void aNodeMustBeAHost(String node) {
        assertThatThrownBy(() -> install(node)).hasMessageContaining("is not a host name");
    }

    @Test
    void thePrintedCommandNamesTheNewDataDirectory() throws Exception {
        assertThat(installFor(directory)).contains("--data-dir " + directory.resolve("data/1"));
        assertThat(directory.resolve("data/1")).isEmptyDirectory();
    }

    @Test
    void eachNodeHasItsOwnDataDirectory() throws Exception {
        assertThat(installFor(Path.of("/srv"), "a", "b")).containsSubsequence("broker on b", "--data-dir /srv/data/2");
        assertThat(directory.resolve("b/data/2")).isEmptyDirectory();
    }

    @Test
    void theServiceKeepsItsDataDirectory() throws Exception {
        assertThat(install()).contains("--data-dir /var/lib/rmqtt/data");
        assertThat(directory.resolve("data")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"a.test,A.test", "a.test,a.test.", "fd00::1,FD00:0::01"})
    void refusesTwoSpellingsOfOneNode(String one, String other) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Setup(
                        List.of(),
                        "admin",
                        Optional.empty(),
                        Optional.empty(),
                        "file://alarms.log",
                        List.of(one, other),
                        Path.of("/etc/rmqtt"),
                        Optional.empty(),
                        false))
                .withMessage("--nodes names a host twice");
    }
}
