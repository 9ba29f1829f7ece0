package org.rmqtt.auth.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.rmqtt.support.hash.GeneratedSecret;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.format.Stub;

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
        BundleContext context = Stub.of(
                BundleContext.class,
                Map.of("getProperty", directory.toString(), "registerService", Stub.of(ServiceRegistration.class)));
        auth = new FileAuth(context, Map.of("password_file", passwd.toString()));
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
    void aFileThatWasResetGetsTheUsersAgain() throws IOException {
        stop();
        Files.writeString(passwd, "shipped:" + HASH + "\n");
        start();

        auth.applyFromCluster(IN_LOG);

        assertThat(auth.all()).containsOnlyKeys("shipped", "pump", "valve", "fan");
    }
}
