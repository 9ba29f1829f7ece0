package org.rmqtt.auth.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.support.hash.GeneratedSecret;
import org.rmqtt.test.support.Await;

/** A node applies the whole log again after it has lost its data directory, or if its password file seems to be reset. */
class WithdrawnPasswordsTest {
    private static final String HASH = new GeneratedSecret().hash();
    private static final Map<String, String> IN_LOG = Map.of("pump", HASH, "valve", HASH, "fan", HASH);

    @TempDir
    Path directory;

    private Path passwd;
    private FileAuth auth;

    @BeforeEach
    void applyTheLog() throws IOException {
        passwd = Files.writeString(directory.resolve("passwd"), "");
        start();
        auth.applyFromCluster(IN_LOG);
    }

    private void start() {
        auth = TestAuth.start(directory, passwd);
    }

    @AfterEach
    void stop() {
        auth.deactivate();
    }

    private void passwd(String... arguments) {
        PrintStream discarded = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
        assertThat(PasswdTool.run(arguments, discarded, discarded)).isZero();
    }

    @Test
    void whatTheCommandHasWithdrawnOnAStoppedNodeStaysAway() throws IOException {
        stop();
        passwd("delete", passwd.toString(), "pump");
        passwd("generate", passwd.toString(), "valve", "true");
        String edited = Files.readString(passwd);
        start();

        auth.applyFromCluster(IN_LOG);

        assertThat(passwd).hasContent(edited);
        assertThat(auth.all()).containsOnlyKeys("valve", "fan");

        auth.applyFromCluster(Map.of("pump", new GeneratedSecret().hash()));
        assertThat(auth.all()).containsKey("pump");
    }

    @Test
    void whatAnEditorHasRemovedOnARunningNodeStaysAway() throws IOException {
        Path edited = Files.writeString(directory.resolve("edited"), "fan:" + HASH + "\n");
        Files.move(edited, passwd, StandardCopyOption.ATOMIC_MOVE);
        Await.until("the edit is loaded", () -> auth.all().size() == 1);

        auth.applyFromCluster(IN_LOG);

        assertThat(auth.all()).containsOnlyKeys("fan");
    }

    @Test
    void aDirectoryThatWasResetGetsTheUsersAgain() throws IOException {
        stop();
        Files.delete(directory.resolve("passwd.loaded"));
        Files.writeString(passwd, "shipped:" + HASH + "\n");
        start();

        auth.applyFromCluster(IN_LOG);

        assertThat(auth.all()).containsOnlyKeys("shipped", "pump", "valve", "fan");
    }

    @ParameterizedTest
    @CsvSource({"fan, true", "fan, false", "'', true"})
    void whatAnEditorHasRemovedOnAStoppedNodeStaysAway(String remaining, boolean hasSpace) throws IOException {
        stop();
        String edited = remaining.isEmpty() ? "" : remaining + ":" + HASH + "\n";
        Files.writeString(passwd, edited);
        if (!hasSpace) {
            Files.createDirectories(directory.resolve("passwd.withdrawn.new/occupied"));
        }
        for (int starts = 0; starts < 2; starts++) {
            start();
            auth.applyFromCluster(IN_LOG);
            assertThat(auth.all()).doesNotContainKeys("pump", "valve");
            assertThat(passwd).hasContent(edited);
            stop();
        }
        start();
    }

    @Test
    void theRecordsInTheDataDirectoryCountToo() throws IOException {
        stop();
        Files.move(
                directory.resolve("passwd.loaded"),
                Files.createDirectories(directory.resolve("config")).resolve("passwd.loaded"));
        Files.writeString(passwd, "fan:" + HASH + "\n");
        start();

        auth.applyFromCluster(IN_LOG);

        assertThat(auth.all()).containsOnlyKeys("fan");
    }

    @Test
    void theClusterCanRollBackItsOwnChanges() throws IOException {
        auth.applyFromCluster(Collections.singletonMap("pump", null));
        auth.applyFromCluster(Map.of("valve", new GeneratedSecret().hash()));
        stop();
        start();

        auth.applyFromCluster(IN_LOG);

        assertThat(Files.readAllLines(passwd)).containsOnly("pump:" + HASH, "valve:" + HASH, "fan:" + HASH);
    }

    @Test
    void aLineThatWasPutBackByHandIsNoLongerWithdrawn() throws IOException {
        String complete = Files.readString(passwd);
        for (String content : List.of("fan:" + HASH + "\n", complete)) {
            Files.writeString(passwd, content);
            auth.modified(Map.of("password_file", passwd.toString()));
        }
        auth.applyFromCluster(Collections.singletonMap("pump", null));

        auth.applyFromCluster(Map.of("pump", HASH));

        assertThat(auth.all()).containsKey("pump");
    }

    @Test
    void aChangeWhileTheFileIsMissingLeavesTheOtherUsers() throws IOException {
        Path moved = Files.move(passwd, directory.resolve("moved"));

        auth.applyFromCluster(Map.of("new", HASH));
        auth.applyFromCluster(Collections.singletonMap("fan", null));

        assertThat(auth.all()).containsOnlyKeys("pump", "valve", "new");
        stop();
        Files.move(moved, passwd);
        start();
        assertThat(auth.all()).containsOnlyKeys("pump", "valve", "new");
    }
}
