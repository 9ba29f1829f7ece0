package org.rmqtt.bench.cluster;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;

/** A QoS 1 stream at a steady rate from one node to another, and the longest time between two receipts. */
final class SteadyStream implements AutoCloseable {
    private static final int PAUSE_MILLIS = 5;
    private static final String TOPIC = "bench/stream";

    private final Fleet fleet;
    private final Device publisher;
    private final Device subscriber;
    private final AtomicLong last = new AtomicLong();
    private final AtomicLong longest = new AtomicLong();

    /** Set when the stream has failed or is closed. Confined to the fleet's loop. */
    private boolean isStopped;

    SteadyStream(Fleet fleet, int fromPort, int toPort) throws IOException, InterruptedException {
        this.fleet = fleet;
        subscriber = fleet.await(() -> fleet.connect(toPort, Packets.connect("bench-stream-to")));
        publisher = fleet.await(() -> fleet.connect(fromPort, Packets.connect("bench-stream-from")));
        fleet.await(() -> subscriber.subscribe(TOPIC));
        fleet.execute(() -> {
            subscriber.receive(Long.MAX_VALUE, (topic, payload) -> received()).whenComplete(this::stopOnFailure);
            send();
        });
        Thread.sleep(2000);
        longestGapMillis();
    }

    private void send() {
        if (!isStopped) {
            publisher.publish(TOPIC).whenComplete(this::stopOnFailure);
            fleet.schedule(PAUSE_MILLIS, this::send);
        }
    }

    private void stopOnFailure(Device device, Throwable failure) {
        if (failure != null && !isStopped) {
            isStopped = true;
            ClusterFigures.say("the message stream failed: %s", failure);
        }
    }

    private void received() {
        long now = System.nanoTime();
        long before = last.getAndSet(now);
        if (before != 0) {
            longest.accumulateAndGet(now - before, Math::max);
        }
    }

    /** The longest gap since the last call, a gap that still lasts included. */
    double longestGapMillis() {
        long open = last.get() == 0 ? 0 : System.nanoTime() - last.get();
        return Math.max(open, longest.getAndSet(0)) / 1e6;
    }

    @Override
    public void close() {
        fleet.execute(() -> {
            isStopped = true;
            publisher.abort();
            subscriber.abort();
        });
    }
}
