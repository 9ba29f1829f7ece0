package org.rmqtt.bridge.pulsar;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Messages of non-persistent topics that the broker has not taken yet. Pulsar does not wait for their reader. Thread-safe. */
final class BurstBuffer<T> {
    private record Item<T>(T message, int bytes) {}

    private final BlockingQueue<Item<T>> items;
    private final AtomicLong bytes = new AtomicLong();
    private final long maxBytes;

    BurstBuffer(int maxMessages, long maxBytes) {
        this.items = new LinkedBlockingQueue<>(maxMessages);
        this.maxBytes = maxBytes;
    }

    /** Returns false if there is no room. */
    boolean offer(T message, int size) {
        boolean isAdded = bytes.addAndGet(size) <= maxBytes && items.offer(new Item<>(message, size));
        if (!isAdded) {
            bytes.addAndGet(-size);
        }
        return isAdded;
    }

    /** Returns null if none arrives in time. */
    T poll(int millis) throws InterruptedException {
        Item<T> item = items.poll(millis, TimeUnit.MILLISECONDS);
        if (item == null) {
            return null;
        }
        bytes.addAndGet(-item.bytes);
        return item.message;
    }
}
