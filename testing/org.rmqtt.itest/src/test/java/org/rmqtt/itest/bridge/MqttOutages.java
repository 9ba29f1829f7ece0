package org.rmqtt.itest.bridge;

import java.io.IOException;
import java.util.List;

/** Outages with another MQTT broker, by QoS 2 and a session that it keeps. */
abstract class MqttOutages extends Outages {

    MqttOutages() throws IOException {
        super("mqtt", true);
    }

    @Override
    String address() {
        return "server = '127.0.0.1:" + port + "'";
    }

    @Override
    String outEntry() throws Exception {
        Numbers.collect(port, "out");
        return "remote.qos = 2";
    }

    @Override
    String inEntry() {
        return "remote.topic = 'in/#'; remote.qos = 2";
    }

    @Override
    List<String> stored() throws Exception {
        return Numbers.collected(port, "out", ALL);
    }

    @Override
    void produce(List<String> texts) throws Exception {
        Numbers.publish(port, "in", 2, texts, () -> {});
    }
}
