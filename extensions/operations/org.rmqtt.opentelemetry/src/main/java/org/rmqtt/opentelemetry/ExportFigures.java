package org.rmqtt.opentelemetry;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** What the plug-in has done. Any thread. */
final class ExportFigures {
    final LongAdder exported = new LongAdder();
    final LongAdder failed = new LongAdder();
    final LongAdder rejected = new LongAdder();

    /** The counters by name: in exports, and in points what a collector has rejected of them. */
    Map<String, Long> counters() {
        Map<String, Long> counters = new LinkedHashMap<>();
        counters.put("opentelemetry.exported", exported.sum());
        counters.put("opentelemetry.failed", failed.sum());
        counters.put("opentelemetry.rejected.points", rejected.sum());
        return counters;
    }
}
