package org.rmqtt.auth.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.support.hash.GeneratedSecret;
import org.rmqtt.support.hash.HashKind;
import org.rmqtt.test.support.Await;

/** Users are removed even if nothing can be written. */
class FullDiskTest {
    private static final String HASH = new GeneratedSecret().hash();

    @TempDir
    Path directory;

    private Path passwd;
    private Path overrides;
    private FileAuth auth;

    @BeforeEach
    void start() throws IOException {
        passwd = Files.writeString(directory.resolve("passwd"), "pump:" + HASH + "\nvalve:" + HASH + "\n");
        overrides = directory.resolve("config/users");
        auth = TestAuth.start(directory, passwd);
    }

    @AfterEach
    void stop() {
        auth.deactivate();
    }

    /** Occupies the name of the temporary file, which stops root too. Deleting the result ends the failure. */
    private static Path failWrites(Path file) throws IOException {
        return Files.createDirectories(file.resolveSibling(file.getFileName() + ".new/occupied"));
    }

    @Test
    void aLostPasswordFileRaisesAnAlarmAlsoAfterARestart() throws IOException {
        Path aside = Files.move(passwd, directory.resolve("aside"));
        auth.modified(Map.of("password_file", passwd.toString()));
        assertThat(auth.conditions()).singleElement().asString().contains(passwd + " is missing");

        auth.deactivate();
        auth = TestAuth.start(directory, passwd);
        assertThat(auth.conditions()).hasSize(1);

        Files.move(aside, passwd);
        auth.modified(Map.of("password_file", passwd.toString()));
        assertThat(auth.conditions()).isEmpty();
    }

    @Test
    void aRemovalTakesEffectAtOnceAndIsPersistedLater() throws IOException {
        Path obstacle = failWrites(passwd);
        failWrites(overrides);

        assertThatIOException().isThrownBy(() -> auth.remove("pump")).withMessageContaining("not persisted");
        assertThatIOException().isThrownBy(() -> auth.put("pump", new GeneratedSecret().hash()));
        auth.modified(Map.of("password_file", passwd.toString()));

        assertThat(auth.all()).containsOnlyKeys("valve");
        assertThat(auth.conditions()).singleElement().asString().contains(passwd.toString());

        Files.delete(obstacle);
        auth.retryRemovals();

        assertThat(passwd).content().doesNotContain("pump");
        assertThat(auth.conditions()).isEmpty();
        auth.put("pump", HASH);
        assertThat(auth.all()).containsOnlyKeys("pump", "valve");
    }

    @Test
    void anUnpersistedRemovalOutlastsARestartOfThePlugIn() throws IOException {
        Path obstacle = failWrites(passwd);
        failWrites(overrides);
        assertThatIOException().isThrownBy(() -> auth.remove("pump"));

        auth.deactivate();
        auth = TestAuth.start(directory, passwd);
        assertThat(auth.all()).containsOnlyKeys("valve");

        Files.delete(obstacle);
        auth.retryRemovals();
        assertThat(passwd).content().doesNotContain("pump");
    }

    @Test
    void aCommittedPasswordReplacesTheOldOneAtOnce() throws IOException {
        Path obstacle = failWrites(passwd);
        failWrites(overrides);
        Map<String, String> change = Map.of("pump", HashKind.hash("second"));
        String oldKind = auth.all().get("valve");

        assertThatIOException().isThrownBy(() -> auth.applyFromCluster(change));
        auth.modified(Map.of("password_file", passwd.toString()));
        assertThat(auth.all()).isEqualTo(Map.of("pump", HashKind.BCRYPT.word(), "valve", oldKind));

        Files.delete(obstacle);
        auth.applyFromCluster(change);
        assertThat(passwd).content().contains(change.get("pump"));

        Files.writeString(passwd, "pump:" + HASH + "\n");
        auth.modified(Map.of("password_file", passwd.toString()));
        assertThat(auth.all()).isEqualTo(Map.of("pump", oldKind));
    }

    @Test
    void anEditOfTheFileAppliesAlthoughAnOverrideCannotBeDropped() throws IOException {
        failWrites(passwd);
        auth.put("pump", new GeneratedSecret().hash());
        failWrites(overrides);

        Files.writeString(passwd, "valve:" + HASH + "\n");
        auth.modified(Map.of("password_file", passwd.toString()));

        assertThat(auth.all()).containsOnlyKeys("valve");
    }

    @Test
    void aRemovalTakesEffectWhileAnEarlierWriteHangs() throws Exception {
        FutureTask<Boolean> removal = new FutureTask<>(() -> auth.remove("pump"));
        Object writeLock = auth;
        synchronized (writeLock) {
            new Thread(removal).start();
            Await.until("the user is gone", () -> !auth.all().containsKey("pump"));
        }

        assertThat(removal.get()).isTrue();
        assertThat(passwd).content().doesNotContain("pump");
    }

    @Test
    void aBackupHasTheRemovalsThatAreInEffect(@TempDir Path restored) throws IOException {
        failWrites(passwd);
        failWrites(overrides);
        assertThatIOException().isThrownBy(() -> auth.remove("pump"));

        auth.into(restored).toCompletableFuture().join();

        stop();
        auth = TestAuth.start(restored, Files.copy(passwd, restored.resolve("passwd")));
        assertThat(auth.all()).containsOnlyKeys("valve");
    }
}
