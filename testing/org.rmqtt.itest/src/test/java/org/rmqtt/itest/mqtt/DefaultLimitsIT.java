package org.rmqtt.itest.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Client;

/** What the queue of an offline client keeps, and what default lifetimes leave alone. */
class DefaultLimitsIT {

    private static void leave(BrokerProcess broker) throws Exception {
        try (Client device = Client.durable("device", broker.port())) {
            device.subscribe("t/#", 1);
            device.disconnect();
        }
    }

    private static List<String> queued(BrokerProcess broker) throws Exception {
        try (Client device = Client.durable("device", broker.port())) {
            return device.rest();
        }
    }

    @Test
    void aFullQueueDropsQos0FirstAndLogsItsFirstDrop() throws Exception {
        try (BrokerProcess broker = BrokerPool.broker()
                        .key("listener.tcp.external.max_mqueue_len", "4")
                        .borrow();
                Client sensor = Client.clean("sensor", broker.port())) {
            leave(broker);
            sensor.publish("t/alarm", "1", 1)
                    .publish("t/value", "a", 0)
                    .publish("t/value", "b", 0)
                    .publish("t/value", "c", 0)
                    .publish("t/alarm", "2", 1)
                    .publish("t/value", "d", 0)
                    .publish("t/alarm", "3", 1);
            broker.awaitLine(line -> line.contains("Dropped a message for client device: queue full"));
            try (Client device = Client.durable("device", broker.port())) {
                assertThat(device.next(4)).containsExactly("t/alarm=1", "t/value=c", "t/alarm=2", "t/alarm=3");
            }
            assertThat(broker.output()).containsOnlyOnce("Dropped a message for client device: queue full");
        }
    }

    @Test
    void qos0NeedNotBeQueuedAtAll() throws Exception {
        try (BrokerProcess broker = BrokerPool.broker()
                        .key("mqtt.mqueue_store_qos0", "false")
                        .borrow();
                Client sensor = Client.clean("sensor", broker.port())) {
            leave(broker);
            sensor.publish("t/value", "a", 0).publish("t/alarm", "1", 1);
            assertThat(queued(broker)).containsExactly("t/alarm=1");
        }
    }

    @Test
    void defaultLifetimesSpareRetainedMessages() throws Exception {
        try (BrokerProcess broker = BrokerPool.broker()
                        .key("listener.tcp.external.message_expiry_interval", "'1s'")
                        .key("listener.tcp.external.delayed_publish", "true")
                        .plugin("rmqtt-http-api", "message_expiry_interval = '1s'")
                        .borrow();
                Client sensor = Client.clean("sensor", broker.port())) {
            leave(broker);
            sensor.retain("t/state", "on").publish("t/event", "old", 1);
            Api api = new Api(broker);
            api.await("/brokers", answer -> answer.status() == 200);
            api.post("/mqtt/publish", "{\"topic\":\"t/api\",\"payload\":\"on\",\"qos\":1,\"retain\":true}");
            sensor.subscribe("clock", 1);
            // the lifetime of a delayed message begins when it is due
            api.post("/mqtt/publish", "{\"topic\":\"$delayed/2/clock\",\"payload\":\"api\",\"qos\":1}");
            sensor.publish("$delayed/3/clock", "later", 1);
            assertThat(sensor.next()).isEqualTo("clock=api");
            assertThat(sensor.next()).isEqualTo("clock=later");

            assertThat(queued(broker)).containsExactly("t/state=on", "t/api=on");
            sensor.subscribe("t/#", 1);
            assertThat(sensor.rest()).containsExactlyInAnyOrder("t/state=on", "t/api=on");
        }
    }
}
