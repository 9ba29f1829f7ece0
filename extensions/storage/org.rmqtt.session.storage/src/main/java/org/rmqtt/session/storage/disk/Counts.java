package org.rmqtt.session.storage.disk;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** What a journal has done since the plug-in started, and what it finds damaged. Any thread. */
final class Counts {
    final LongAdder groups = new LongAdder();
    final LongAdder records = new LongAdder();
    final LongAdder bytes = new LongAdder();

    /** The time in which the disk was waited for. */
    final LongAdder forceNanos = new LongAdder();

    private final LongAdder damages = new LongAdder();
    private final Consumer<String> teller;

    final LongAdder compactedBytes = new LongAdder();

    /** Counts; what is damaged is told in words for operators. */
    Counts(Consumer<String> teller) {
        this.teller = teller;
    }

    /** Something in a file cannot be read. */
    void damage(String what) {
        damages.increment();
        teller.accept(what);
    }

    long damages() {
        return damages.sum();
    }

    Map<String, Long> show() {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put("storage.written.groups", groups.sum());
        counts.put("storage.written.records", records.sum());
        counts.put("storage.written.bytes", bytes.sum());
        counts.put("storage.force.millis", forceNanos.sum() / 1_000_000);
        counts.put("storage.compacted.bytes", compactedBytes.sum());
        counts.put("storage.damaged", damages.sum());
        return counts;
    }
}
