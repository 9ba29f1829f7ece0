package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.Pace;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** An MQTT 3 subscriber with a window of 16 and a {@code message_retry_interval} of 2 s. */
class RetryIntervalTest extends ClusterScenario {
    private static final int FAST_LINK = 1_000_000;

    private SimClient publisher;
    private SimClient subscriber;

    @BeforeEach
    void start() {
        create(1, SimCluster.Settings.of(1)).start();
        publisher = clean("publisher", 1);
        subscriber = new SimClient(cluster, "subscriber", false).withRetryInterval(Duration.ofSeconds(2));
        connect(subscriber, 1);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
    }

    private String[] publish(int count, QoS qos, int size) {
        String[] texts = IntStream.range(0, count).mapToObj(i -> "m" + i).toArray(String[]::new);
        for (String text : texts) {
            publisher.publish(new SimClient.Published("t", text, qos, false, size));
        }
        return texts;
    }

    /** The client itself fails on a repeated QoS 2 packet. */
    @ParameterizedTest
    @CsvSource({
        "AT_LEAST_ONCE, 20, 1000000, 1000",
        "EXACTLY_ONCE, 20, 1000000, 1000",
        "AT_LEAST_ONCE, 4, 1000, 0",
        "EXACTLY_ONCE, 4, 1000, 0"
    })
    void aSlowConsumerOrLinkGetsEachMessageOnce(QoS qos, int count, int bytesPerSecond, int workMillis) {
        subscriber.setPace(new Pace(bytesPerSecond, workMillis));

        expect(subscriber, publish(count, qos, 1900));
    }

    @Test
    void whatIsStillInTheSendBufferIsNotResent() {
        subscriber.setPace(Pace.STALLED);
        String[] texts = publish(3, QoS.AT_LEAST_ONCE, 0);
        cluster.scheduler().runFor(10_000);
        subscriber.setPace(Pace.UNLIMITED);

        expect(subscriber, texts);
    }

    @Test
    void aSkippedMessageIsResentOnceWhileTheOthersProgress() {
        subscriber.setPace(new Pace(FAST_LINK, 500));
        subscriber.acknowledgeManually(message -> {
            if (message.dup() || !SimClient.text(message.payload()).equals("m1")) {
                acknowledge(subscriber, message);
            }
        });
        publish(40, QoS.AT_LEAST_ONCE, 0);
        cluster.scheduler().runFor(30_000);

        assertThat(subscriber.received()).hasSize(41).endsWith("m39");
        assertThat(subscriber.received()).filteredOn("m1"::equals).hasSize(2);
    }

    @Test
    void retriesBackOffUpToALimit() {
        subscriber.acknowledgeManually(message -> {});
        publish(1, QoS.AT_LEAST_ONCE, 0);
        cluster.scheduler().runFor(130_000);

        List<SimClient.Delivery> all = subscriber.deliveries();
        long[] seconds = {2, 4, 8, 16, 32, 32};
        for (int i = 0; i < seconds.length; i++) {
            assertThat(all.get(i + 1).millis() - all.get(i).millis())
                    .isBetween(1000 * seconds[i], 1250 * seconds[i] + 2000);
        }
    }

    @Test
    void duplicatesCauseNoFurtherDuplicatesIfEachMessageOutlastsTheInterval() {
        subscriber.setPace(new Pace(FAST_LINK, 3500));
        subscriber.acknowledgeManually(message -> acknowledge(subscriber, message));
        String[] texts = publish(40, QoS.AT_LEAST_ONCE, 0);
        cluster.scheduler().runFor(210_000);

        assertThat(subscriber.received()).contains(texts).hasSizeBetween(41, 40 + 16);
    }
}
