package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.TestBundle;
import org.rmqtt.itest.plugins.UpdatedPlugins.Guard;
import org.rmqtt.itest.plugins.UpdatedPlugins.WaitingActivator;

/** The parts of the plug-in lifecycle that need the launcher, SCR and the core. The runtime's LifecycleTest has the whole matrix. */
@Tag("long")
class DeployedAtBootIT {
    private static final int UNAVAILABLE = 0x88;
    private static final int BANNED = 0x8A;

    @TempDir
    Path directory;

    /** Activates, but uses a package that its bundle does not import. */
    public static final class Unlinked implements Gatekeeper {
        @Override
        public Optional<AuthDecision.Deny> bars(ClientInfo client) {
            return Optional.of(new AuthDecision.Deny(ReasonCode.NOT_AUTHORIZED, new JsonObject().toString()));
        }
    }

    /** Waits for a server that never answers, if it is configured with one. */
    public static final class Dialer {
        public void configure(Map<String, Object> properties) {
            System.out.println("dialing " + properties.get("server") + ", interrupted: "
                    + Thread.currentThread().isInterrupted());
            try {
                new CountDownLatch("silent".equals(properties.get("server")) ? 1 : 0).await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static TestBundle guard(String version, Class<?> type, String elements) throws IOException {
        return TestBundle.plugin("acme-guard", version)
                .header("Import-Package", "org.rmqtt.api.security, org.rmqtt.api.mqtt")
                .component(type, "", elements);
    }

    private static int connect(BrokerProcess broker) throws IOException {
        try (Peer peer = Peer.of(5, "intruder").dial(broker.port())) {
            int code = peer.raw().expect(2).at(1);
            assertThat(code).as("the CONNACK of the intruder").isNotZero();
            return code;
        }
    }

    @Test
    void aNodeWithABlockedActivatorBootsClosedRollsBackAndShutsDown() throws Exception {
        Path jars = Files.createDirectory(directory.resolve("jars"));
        Path guard = jars.resolve("guard.jar");
        Path stored = directory.resolve("data/deployed/guard.jar");
        String service = "<service><provide interface='" + Gatekeeper.class.getName() + "'/></service>";
        Files.write(
                guard,
                guard("1.0.0", Guard.class, "").header("RMQTT-Awaited", "true").bytes());
        Files.write(
                jars.resolve("export.jar"),
                TestBundle.plugin("acme-export", "1.0.0")
                        .header("Import-Package", "org.osgi.framework")
                        .header("RMQTT-Start-Timeout", "1s")
                        .header("Bundle-Activator", WaitingActivator.class.getName())
                        .type(WaitingActivator.class)
                        .bytes());
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .key("plugins.boot_timeout", "'0'")
                .plugin("rmqtt-http-api", "metrics_sample_interval = '1s'")
                .arguments("--plugins-dir", jars.toString())
                .start()) {
            assertThat(connect(broker)).isEqualTo(UNAVAILABLE);
            Api api = new Api(broker);
            api.await("/alarms", answer -> answer.text().contains("acme-export failed: the activation timed out"));

            Files.write(guard, guard("2.0.0", Guard.class, service).bytes());
            until("the guard is ready", () -> connect(broker) == BANNED && Files.exists(stored));
            byte[] working = Files.readAllBytes(guard);
            Files.write(guard, guard("3.0.0", Unlinked.class, service).bytes());
            until("the update is accepted", () -> Files.mismatch(guard, stored) < 0);

            until("the update is rolled back", () -> connect(broker) == BANNED);
            api.await(
                    "/plugins/1/guard.jar", answer -> answer.text().contains("add com.google.gson to Import-Package"));
            assertThat(stored).hasBinaryContent(working);
            assertThat(broker.terminate()).isZero();
        }
    }

    @Test
    void aReconfigurationThatHangsEndsAtTheDeadline() throws Exception {
        Path jars = Files.createDirectory(directory.resolve("jars"));
        Files.write(
                jars.resolve("dialer.jar"),
                TestBundle.plugin("acme-dialer", "1.0.0")
                        .header("RMQTT-Start-Timeout", "3s")
                        .component(Dialer.class, "activate='configure' modified='configure'", "")
                        .bytes());
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .plugin("rmqtt-http-api", "metrics_sample_interval = '1s'")
                .plugin("acme-dialer", "server = 'first'")
                .arguments("--plugins-dir", jars.toString())
                .start()) {
            Api api = new Api(broker);
            api.await("/plugins/1/acme-dialer/config", answer -> answer.status() == 200);
            broker.awaitLine(line -> line.contains("dialing first"));
            for (String server : List.of("silent", "second")) {
                Files.writeString(
                        broker.config().resolveSibling("plugins/acme-dialer.toml"), "server = '" + server + "'");
                api.call("PUT", "/plugins/1/acme-dialer/config/reload", "");
                broker.awaitLine(line -> line.contains("dialing " + server + ", interrupted: false"));
            }
            api.await("/alarms", answer -> answer.text().contains("acme-dialer did not apply its configuration"));
        }
    }
}
