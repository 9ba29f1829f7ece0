package org.rmqtt.auth.http;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/** What the plug-in counts, over all changes of its settings. Thread-safe. */
record AuthFigures(LongAdder requests, LongAdder retries, LongAdder errors, LongAdder unsent, LongAdder open) {
    AuthFigures() {
        this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }

    Map<String, Long> counters() {
        return new TreeMap<>(Map.of(
                "auth.http.requests",
                requests.sum(),
                "auth.http.retries",
                retries.sum(),
                "auth.http.errors",
                errors.sum(),
                "auth.http.unsent",
                unsent.sum()));
    }
}
