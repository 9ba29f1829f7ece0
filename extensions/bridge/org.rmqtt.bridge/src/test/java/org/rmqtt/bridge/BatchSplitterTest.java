package org.rmqtt.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;

/** The real outlet, and a client library that makes one batch of all that it gets in a turn of the bridge. */
class BatchSplitterTest implements Link {
    private record Item(String text, BatchSplitter.Delivery delivery) {}

    private long now;
    private final LinkDriver driver = new LinkDriver(
            KeySchema.of(ModelBridge.Keys.class)
                    .read(Map.of("bridges.0.enable", true))
                    .usable()
                    .tables("bridges")
                    .get(0),
            List.of(new Route("a", false, 0, false)),
            () -> now);
    private final BatchSplitter splitter = new BatchSplitter(driver.site);
    private final List<Item> batch = new ArrayList<>();
    private final List<String> stored = new ArrayList<>();
    private int requests;
    private long number;

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 59})
    void onlyTheMessageAtFaultBecomesADeadLetter(int place) throws Exception {
        List<String> good = texts(60);
        List<String> all = new ArrayList<>(good);
        all.add(place, "bad");
        run(all, texts -> texts.contains("bad"));

        assertThat(stored).containsExactlyInAnyOrderElementsOf(good);
        assertThat(driver.deadLetters).extracting(ModelBridge::text).containsExactly("bad");
        assertThat(requests).isLessThan(good.size());
    }

    @Test
    void aBatchThatIsOnlyTooLargeIsDeliveredInOrder() throws Exception {
        run(texts(300), texts -> texts.size() > 20);

        assertThat(stored).isEqualTo(texts(300));
        assertThat(driver.deadLetters).isEmpty();
    }

    @Test
    void batchesGrowBackAfterARejection() throws Exception {
        run(List.of("bad", "good"), texts -> texts.contains("bad"));
        requests = 0;
        run(texts(300), texts -> false);

        assertThat(requests).isOne();
    }

    private static List<String> texts(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private void run(List<String> published, Predicate<List<String>> rejects) throws Exception {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "device", null, null);
        for (String text : published) {
            driver.publish(new Message(
                    "a",
                    text.getBytes(UTF_8),
                    QoS.AT_LEAST_ONCE,
                    false,
                    MessageProperties.NONE,
                    origin,
                    System.currentTimeMillis(),
                    ++number));
        }
        for (int turn = 0; turn < 1000; turn++) {
            now += 10 * ModelBridge.MILLI;
            driver.isWoken();
            driver.step(this);
            List<String> texts = batch.stream().map(Item::text).toList();
            requests += texts.isEmpty() ? 0 : 1;
            if (rejects.test(texts)) {
                batch.forEach(item -> item.delivery.batchRefused("rejected"));
            } else {
                stored.addAll(texts);
                batch.forEach(item -> item.delivery.delivered());
            }
            batch.clear();
        }
    }

    @Override
    public void open() {}

    @Override
    public boolean send(Parcel parcel) throws Exception {
        splitter.send("topic", parcel, delivery -> batch.add(new Item(ModelBridge.text(parcel.message()), delivery)));
        return true;
    }

    @Override
    public void flush() throws Exception {
        splitter.flush();
    }

    @Override
    public void close() {}
}
