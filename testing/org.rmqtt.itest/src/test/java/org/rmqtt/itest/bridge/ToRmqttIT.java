package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.test.support.process.ChildProcess;

/** Bridges to a second broker of ours, which may be killed. */
@Tag("long")
class ToRmqttIT extends MqttOutages {
    ToRmqttIT() throws IOException {}

    @Override
    ChildProcess server() throws IOException {
        Files.writeString(folder.resolve("far.toml"), """
http.laddr = "127.0.0.1:0"
[listener.tcp.external]
addr = "127.0.0.1:%d"
allow_anonymous = true
max_mqueue_len = 100000
max_inflight = 256
""".formatted(port));
        List<String> command = Jvm.rmqttd("-f", "far.toml", "--data-dir", "far");
        return ChildProcess.in(folder, command).readyOnOutput("Banner RMQTT");
    }

    @Override
    String address() {
        return super.address() + "; mqtt_ver = 'v5'";
    }

    @Test
    void anOrderlyEndRepeatsNothing() throws Exception {
        String name = egress + "/orderly";
        String entry = Bridged.entry("local.topic_filter = 'orderly/#'");
        Numbers.collect(port, "orderly");
        broker.set(egress, bridge("orderly", "max_inflight = 8; paused = true") + entry);
        Numbers.publish(broker.port(), "orderly", 1, Numbers.texts(0, 4000), () -> {});
        broker.set(egress, bridge("orderly", "max_inflight = 8") + entry);
        broker.await(name, row -> row.get("sent").getAsInt() > 0);
        assertThat(broker.process.terminate()).isZero();
        broker.start();
        assertThat(Numbers.repeats(Numbers.collected(port, "orderly", 4000))).isEmpty();
    }

    /** The gate runs this against Mosquitto. */
    @Override
    @Test
    @Tag("soak")
    void nothingIsLostWhileTheServerAndTheBrokerFail() throws Exception {
        super.nothingIsLostWhileTheServerAndTheBrokerFail();
    }
}
