package org.rmqtt.ban;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.access.Ban;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.test.support.format.Stub;

/** In a Raft cluster a ban needs no quorum, but lifting or shortening it does. */
class LiftThroughLogTest {
    private static final Ban FOREVER = Ban.of("username", "eve", "forever", "");

    private final List<String> proposed = new CopyOnWriteArrayList<>();
    private volatile boolean hasQuorum;
    private ConfigScope scope;
    private BanKeeper bans;
    private Path dataDir;

    @BeforeEach
    void ban(@TempDir Path data) {
        dataDir = data;
        Stub.Answer register = call -> {
            if (call[1] instanceof ConfigScope registered) {
                scope = registered;
            }
            return Stub.of(ServiceRegistration.class);
        };
        Stub.Answer change = call -> {
            ((Map<?, ?>) call[2]).keySet().forEach(key -> proposed.add((String) key));
            return hasQuorum
                    ? CompletableFuture.completedFuture(1L)
                    : CompletableFuture.failedFuture(new IllegalStateException("no quorum"));
        };
        bans = new BanKeeper(
                Stub.of(BundleContext.class, Map.of("getProperty", data.toString(), "registerService", register)),
                Stub.of(AccessControl.class, Map.of("disconnect", new CompletableFuture<>())),
                Map.of());
        bans.config = Stub.of(ClusterConfig.class, Map.of("requiresLog", true, "change", change));
        await(bans.add(FOREVER));
    }

    @AfterEach
    void stop() throws InterruptedException {
        bans.deactivate();
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @Test
    void anUnpersistedBanRaisesAnAlarmUntilTheFileIsWritten() throws IOException {
        Path file = dataDir.resolve("bans");
        Files.delete(file);
        Path obstacle = Files.createDirectories(file.resolve("obstacle"));
        assertThatThrownBy(() -> await(bans.add(Ban.of("username", "mallory", "1h", ""))))
                .hasMessageContaining("not yet persisted");
        assertThat(bans.conditions()).singleElement().asString().contains(file.toString());

        Files.delete(obstacle);
        Files.delete(file);
        await(bans.add(Ban.of("username", "trudy", "1h", "")));
        assertThat(bans.conditions()).isEmpty();
    }

    @Test
    void withoutAQuorumTheBanStays() {
        assertThatThrownBy(() -> await(bans.lift(Ban.Kind.USERNAME, "eve"))).hasMessageContaining("no quorum");
        assertThatThrownBy(() -> await(bans.add(Ban.of("username", "eve", "1h", ""))))
                .hasMessageContaining("no quorum");
        assertThat(bans.all()).containsExactly(FOREVER);

        hasQuorum = true;
        assertThat(await(bans.lift(Ban.Kind.USERNAME, "eve"))).isTrue();
        assertThat(bans.all()).isEmpty();
    }

    @Test
    void aLiftInTheLogAppliesToItsBanAndNoLaterOne() throws IOException {
        assertThatThrownBy(() -> await(bans.lift(Ban.Kind.USERNAME, "eve"))).hasMessageContaining("no quorum");
        Map<String, String> lift = Collections.singletonMap(proposed.get(0), null);

        scope.apply(lift);
        assertThat(bans.all()).isEmpty();

        await(bans.add(FOREVER));
        scope.apply(lift);
        assertThat(bans.all()).containsExactly(FOREVER);
    }

    @Test
    void aBackupHasABanThatIsNotPersisted(@TempDir Path staging) throws IOException {
        Files.createDirectories(dataDir.resolve("bans.new/occupied"));
        Ban ban = Ban.of("clientid", "thief", "forever", "");
        assertThatThrownBy(() -> await(bans.add(ban))).hasStackTraceContaining("not yet persisted");

        bans.into(staging).toCompletableFuture().join();

        assertThat(new BanFile(staging.resolve("bans")).read())
                .map(BanRecord::ban)
                .containsOnly(FOREVER, ban);
    }
}
