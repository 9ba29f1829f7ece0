package org.rmqtt.itest.swap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Traffic;

/** A stream of numbered QoS 1 messages from a publisher to a persistent subscriber on the same node. */
final class NumberedTraffic implements AutoCloseable {
    static final String TOPIC = "numbers";

    /** The publisher is never further ahead, so a full queue cannot be the reason for a gap. */
    private static final int WINDOW = 10;

    private final Semaphore window = new Semaphore(WINDOW);
    private final AtomicInteger published = new AtomicInteger();
    private final AtomicInteger received = new AtomicInteger();
    private final AtomicReference<String> gap = new AtomicReference<>();
    private final Client subscriber;
    private final Client publisher;
    private final FutureTask<Integer> publishing = new FutureTask<>(this::publish);
    private volatile boolean isFinishing;

    NumberedTraffic(int port) throws Exception {
        subscriber = Client.listening("numbers-subscriber", port, false, 3600, this::receive);
        assertThat(subscriber.subscribe(TOPIC, 1)).isEqualTo(1);
        publisher = Client.clean("numbers-publisher", port);
        Thread thread = new Thread(publishing, "numbers");
        thread.setDaemon(true);
        thread.start();
    }

    private int publish() throws Exception {
        while (!isFinishing) {
            window.acquire();
            publisher.publish(TOPIC, Integer.toString(published.getAndIncrement()), 1);
            Traffic.pace();
        }
        return published.get();
    }

    private void receive(String message) {
        int number = Integer.parseInt(message.substring(TOPIC.length() + 1));
        // a lower number is a duplicate, which QoS 1 allows
        if (number > received.get()) {
            gap.compareAndSet(null, "expected message " + received.get() + ", received " + number);
        }
        if (number >= received.get()) {
            received.set(number + 1);
            window.release();
        }
    }

    /** Waits until a message that is published from now on has arrived, and none before it is missing. */
    void awaitProgress(String after) throws Exception {
        int target = published.get() + 1;
        until("messages flow after " + after, () -> received.get() >= target || publishing.isDone() || !isConnected());
        assertThat(isConnected()).as("clients are connected after %s", after).isTrue();
        assertThat(gap.get()).as("a gap after %s", after).isNull();
        if (publishing.isDone()) {
            assertThat(publishing).as("publishing after %s", after).succeedsWithin(Duration.ZERO);
        }
    }

    private boolean isConnected() {
        return publisher.stayedConnected() && subscriber.stayedConnected();
    }

    /** Stops publishing and waits for every acknowledged message; returns their number. */
    int finish() throws Exception {
        isFinishing = true;
        until("the last message is acknowledged", publishing::isDone);
        int acknowledged = publishing.get();
        until("all " + acknowledged + " messages have arrived", received::get, count -> count == acknowledged);
        assertThat(gap.get()).isNull();
        assertThat(isConnected()).as("clients are connected").isTrue();
        return acknowledged;
    }

    @Override
    public void close() {
        publishing.cancel(true);
        publisher.close();
        subscriber.close();
    }
}
