package org.rmqtt.itest.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.fixture.CommonBroker.unique;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** Retained messages are switched off and on. */
@Tag("long")
class RetainerOffIT {
    private static final int RETAIN_AVAILABLE = 0x25;

    @TempDir
    Path directory;

    private BrokerProcess broker;

    private Peer.Setup client(int level) {
        return Peer.of(level, unique("client"));
    }

    /** What is switched through the API is so a moment later. */
    private void awaitRetained(boolean wanted) throws IOException {
        until("Retain Available is " + wanted, () -> {
            try (Peer peer = client(5).connect(broker.port())) {
                return peer.connAckProps().has(RETAIN_AVAILABLE) != wanted;
            }
        });
    }

    /** A new subscriber gets the retained message, if there is to be one, and then what is published now. */
    private void expect(boolean retained) throws IOException {
        try (Peer peer = client(4).connect(broker.port());
                Peer publisher = client(4).connect(broker.port())) {
            peer.subscribe("t", 1);
            publisher.publish("t", 1, "live");
            if (retained) {
                assertThat(peer.take().text()).isEqualTo("kept");
            }
            assertThat(peer.take().text()).isEqualTo("live");
        }
    }

    /** [MQTT5-3.2.2-13], [MQTT5-3.2.2-14]. */
    @Test
    void clientsAreToldAndWhatIsKeptComesBack() throws Exception {
        try (BrokerProcess process = BrokerProcess.in(directory)
                .key("plugins.default_startups", "[\"rmqtt-http-api\", \"rmqtt-retainer\"]")
                .key("plugins.disabled_default_startups", "[\"rmqtt-retainer\"]")
                .plugin("rmqtt-http-api", "")
                .start()) {
            broker = process;
            try (Peer peer = client(5).connect(broker.port())) {
                assertThat(peer.connAckProps().number(RETAIN_AVAILABLE)).isZero();
                peer.sendPublish(3, "t", 1, Props.none(), "refused");
                assertThat(peer.closedWith()).isEqualTo(0x9A);
            }
            assertThat(client(5)
                            .will("t", "gone", 0, true)
                            .refused(broker.port())
                            .at(1))
                    .isEqualTo(0x9A);
            try (Peer peer = client(4).connect(broker.port())) {
                peer.sendPublish(3, "t", 1, Props.none(), "not kept");
                peer.closedWith();
            }
            expect(false);
            Api api = new Api(broker);
            assertThat(api.call("PUT", "/plugins/1/rmqtt-retainer/load", null).text())
                    .isEqualTo("ok");
            awaitRetained(true);
            try (Peer peer = client(5).connect(broker.port())) {
                peer.retain("t", 1, "kept");
            }
            expect(true);
            assertThat(api.call("PUT", "/plugins/1/rmqtt-retainer/unload", null).text())
                    .isEqualTo("true");
            awaitRetained(false);
            expect(false);
            assertThat(api.get("/features/1").text()).contains("\"retain\":false");
            broker.edit(
                    "plugins.disabled_default_startups = [\"rmqtt-retainer\"]",
                    "plugins.disabled_default_startups = []");
            awaitRetained(true);
            expect(true);
        }
    }
}
