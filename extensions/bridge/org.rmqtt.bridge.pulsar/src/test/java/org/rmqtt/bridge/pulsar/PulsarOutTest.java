package org.rmqtt.bridge.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.ProducerBuilder;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.TypedMessageBuilder;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.bridge.LinkDriver;
import org.rmqtt.bridge.Route;
import org.rmqtt.bridge.settings.PulsarKeys;

/** The real link and outlet, and a Pulsar client that makes one batch of all that it gets in a turn of the bridge. */
class PulsarOutTest {
    private record Pending(String text, CompletableFuture<MessageId> result) {}

    private long now;
    private final LinkDriver driver = new LinkDriver(
            KeySchema.of(PulsarKeys.Egress.class)
                    .read(Map.of(
                            "bridges.0.enable", true,
                            "bridges.0.servers", "pulsar://127.0.0.1",
                            "bridges.0.entries.0.local.topic_filter", "a",
                            "bridges.0.entries.0.remote.topic", "readings"))
                    .usable()
                    .tables("bridges")
                    .get(0),
            List.of(new Route("a", false, 0, false)),
            () -> now);
    private final List<Pending> batch = new ArrayList<>();
    private final List<String> stored = new ArrayList<>();
    private int largestRejected;

    @Test
    void onlyTheInvalidMessageOfABatchBecomesADeadLetter() throws Exception {
        PulsarOut link = new PulsarOut(driver.site);
        link.client = client();
        link.inlet = driver.site.inlet();
        link.begin();
        List<String> good = new ArrayList<>();
        for (int i = 1; i <= 40; i++) {
            good.add("good" + i);
            publish("good" + i, 2L * i);
            if (i == 20) {
                publish("bad", 2L * i + 1);
            }
        }

        for (int turn = 0; turn < 1000; turn++) {
            now += TimeUnit.MILLISECONDS.toNanos(10);
            driver.isWoken();
            driver.step(link);
            respond();
        }

        assertThat(largestRejected).isGreaterThan(1);
        assertThat(stored).containsExactlyInAnyOrderElementsOf(good);
        assertThat(driver.deadLetters)
                .extracting(each -> new String(each.payload(), UTF_8))
                .containsExactly("bad");
    }

    private void publish(String text, long number) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "device", null, null);
        driver.publish(new Message(
                "a",
                text.getBytes(UTF_8),
                QoS.AT_LEAST_ONCE,
                false,
                MessageProperties.NONE,
                origin,
                System.currentTimeMillis(),
                number));
    }

    private void respond() {
        boolean isRejected = batch.stream().anyMatch(each -> each.text.equals("bad"));
        for (Pending each : batch) {
            if (isRejected) {
                largestRejected = Math.max(largestRejected, batch.size());
                each.result.completeExceptionally(new PulsarClientException.InvalidMessageException("too large"));
            } else {
                stored.add(each.text);
                each.result.complete(null);
            }
        }
        batch.clear();
    }

    private PulsarClient client() {
        Object producer = stub(Producer.class, Map.of("newMessage", none -> message()));
        CompletableFuture<Object> created = CompletableFuture.completedFuture(producer);
        Object builder = stub(ProducerBuilder.class, Map.of("createAsync", none -> created));
        return stub(PulsarClient.class, Map.of("newProducer", none -> builder));
    }

    private Object message() {
        CompletableFuture<MessageId> result = new CompletableFuture<>();
        Object rest = stub(TypedMessageBuilder.class, Map.of("sendAsync", none -> result));
        return stub(TypedMessageBuilder.class, Map.of("value", arguments -> {
            batch.add(new Pending(new String((byte[]) arguments[0], UTF_8), result));
            return rest;
        }));
    }

    /** Every other method returns the stub, as a builder's does. */
    private static <T> T stub(Class<T> type, Map<String, Function<Object[], Object>> methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) ->
                        methods.getOrDefault(method.getName(), any -> proxy).apply(arguments)));
    }
}
