package org.rmqtt.http.api.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.node.NodeQueries;

class LiveTopicsTest {
    private static final Origin PUMP = new Origin(Origin.Kind.CUSTOM, 1, "pump", "fleet", "127.0.0.1:5000");

    private final LiveTopics live = new LiveTopics();

    private static BrokerEvent published(String topic, String payload, long millis) {
        Message message = new Message(
                topic, payload.getBytes(UTF_8), QoS.AT_MOST_ONCE, false, MessageProperties.NONE, PUMP, millis);
        return new BrokerEvent.MessagePublished(message, 0, false, millis);
    }

    private static Stream<JsonObject> rows(LiveTopics topics) {
        return Json.rows(topics.fetch().get("live"));
    }

    private static String payload(JsonObject row) {
        return new String(Base64.getDecoder().decode(row.get("payload").getAsString()), UTF_8);
    }

    @Test
    void reportsTheCountAndTheNewestMessageOfAllNodesOnce() {
        LiveTopics other = new LiveTopics();
        live.add(published("t", "first", 1));
        other.add(published("t", "second", 2));
        live.add(published("t", "third", 3));

        assertThat(LiveTopics.merge(Stream.concat(rows(live), rows(other))))
                .extracting(row -> row.get("count") + " " + payload(row))
                .containsExactly("3 third");
        assertThat(rows(live)).isEmpty();
    }

    @Test
    void isBoundedInTopicsAndBytes() {
        String large = "x".repeat(2 * LiveTopics.MAX_PAYLOAD_BYTES);
        for (int i = 0; i < LiveTopics.MAX_TOPICS + 7; i++) {
            live.add(published("t/" + i, large, 1));
            live.add(published("t/0", large, 1));
        }

        JsonObject fetched = live.fetch();
        assertThat(fetched.get("missed").getAsInt()).isEqualTo(7);
        assertThat(Json.rows(fetched.get("live"))
                        .mapToInt(row -> payload(row).length())
                        .summaryStatistics())
                .extracting("count", "max", "sum")
                .containsExactly(
                        (long) LiveTopics.MAX_TOPICS, LiveTopics.MAX_PAYLOAD_BYTES, (long) LiveTopics.MAX_TOTAL_BYTES);
        live.add(published("new", "fits again", 2));
        assertThat(rows(live).map(LiveTopicsTest::payload)).containsExactly("fits again");
    }

    private static <T> T stub(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void listensToPublishesOnlyWhileItIsPolled() {
        List<Object> registered = new ArrayList<>();
        BundleContext context = stub(BundleContext.class, (self, method, arguments) -> {
            Object types = ((Dictionary<?, ?>) arguments[2]).get(BrokerListener.TYPES);
            registered.add(types);
            return stub(ServiceRegistration.class, (registration, unregister, none) -> registered.remove(types));
        });
        AtomicLong nanos = new AtomicLong();
        NodeQueries queries = new NodeQueries(1, null, null);
        Traces traces =
                new Traces(context, queries, stub(BrokerRuntime.class, (self, counters, none) -> Map.of()), nanos::get);
        traces.addTo(new ArrayList<>());
        assertThat(registered).isEmpty();

        // the first poll of another node makes this one join
        for (int polls = 0; polls < 3; polls++) {
            assertThat(queries.ask(1, "trace.live.fetch", Json.of("trace", "a", "live", true)))
                    .isCompleted();
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(10));
            traces.sweep();
            assertThat(registered).containsExactly("MessagePublished");
        }

        nanos.addAndGet(TimeUnit.SECONDS.toNanos(6));
        traces.sweep();
        assertThat(registered).isEmpty();
    }
}
