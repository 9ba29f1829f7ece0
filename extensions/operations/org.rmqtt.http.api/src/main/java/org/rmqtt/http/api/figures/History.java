package org.rmqtt.http.api.figures;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.Json;

/**
 * The figures of the past: the newest samples are in memory, and one a minute is in a file for as long as is wanted. The file
 * is read only when somebody asks for what is older than the samples in memory. Samples are stamped in broker time, so a
 * step of the system clock does not age them. Thread-safe.
 */
public final class History {
    /** How many samples are in memory; at about 1 KB each. */
    private static final int IN_MEMORY = 3600;

    private static final long MINUTE = 60_000;
    private static final long DAY = 24 * 60 * MINUTE;

    private final HistoryFile file;
    private final LongSupplier clock;
    private final ArrayDeque<Sample> newest = new ArrayDeque<>();
    private final int maxInMemory;
    private long retentionMillis;
    private long keptAt;
    private long cutAt;

    /**
     * A history that goes on where the file ends.
     *
     * @param clock the broker time
     */
    public History(Path file, Duration retention, LongSupplier clock) {
        this(file, retention, clock, IN_MEMORY);
    }

    History(Path file, Duration retention, LongSupplier clock, int maxInMemory) {
        this.maxInMemory = maxInMemory;
        this.file = new HistoryFile(file);
        this.clock = clock;
        retentionMillis = retention.toMillis();
    }

    public synchronized void retention(Duration retention) {
        retentionMillis = retention.toMillis();
    }

    /** Takes a sample. */
    public synchronized void add(Map<String, Long> stats, Map<String, Long> metrics) {
        add(clock.getAsLong(), stats, metrics);
    }

    /** The newest sample with {@code ts}, {@code stats} and {@code metrics}; an empty object if there is none. */
    public synchronized JsonObject latest() {
        Sample last = newest.peekLast();
        return last == null
                ? Json.of()
                : Json.of("ts", last.ts(), "stats", values(last, "stats"), "metrics", values(last, "metrics"));
    }

    private static JsonObject values(Sample sample, String kind) {
        JsonObject values = row(sample, kind, List.of(""));
        values.remove("ts");
        return values;
    }

    /** Adds a sample, unless the newest one has the same time. */
    synchronized void add(long ts, Map<String, Long> stats, Map<String, Long> metrics) {
        long now = clock.getAsLong();
        Sample before = newest.peekLast();
        if (before != null && before.ts() == ts) {
            return;
        }
        Sample sample = Sample.of(ts, stats, metrics, before == null ? null : before.names());
        newest.add(sample);
        if (newest.size() > maxInMemory || newest.peek().ts() < now - retentionMillis) {
            newest.poll();
        }
        if (Math.abs(now - keptAt) >= MINUTE) {
            if (Math.abs(now - cutAt) >= DAY) {
                file.cut(now - retentionMillis);
                cutAt = now;
            }
            file.append(sample);
            keptAt = now;
        }
    }

    /**
     * Samples of one kind.
     *
     * @param with {@code kind}: stats or metrics; {@code since}: from when on; {@code limit}: how many at most, the newest;
     *     {@code window}: seconds of which only the last sample is given, 0 for all; {@code offset}: how far the broker time is
     *     ahead of the reader's system clock, which applies to all times in the query and the result
     */
    public JsonElement read(JsonObject with) {
        String kind = with.get("kind").getAsString();
        long offset = with.has("offset")
                ? with.get("offset").getAsLong()
                : BrokerTime.clock().offsetMillis();
        long since = Math.max(with.get("since").getAsLong(), oldest() - offset);
        int limit = with.get("limit").getAsInt();
        long window = Math.max(1, with.get("window").getAsLong() * 1000);
        TreeMap<Long, Sample> found = new TreeMap<>();
        List<Sample> inMemory;
        synchronized (this) {
            inMemory = List.copyOf(newest);
        }
        Consumer<Sample> collect = sample ->
                take(found, new Sample(sample.ts() - offset, sample.names(), sample.values()), since, window, limit);
        if (inMemory.isEmpty() || inMemory.get(0).ts() - offset > since) {
            file.read(collect);
        }
        inMemory.forEach(collect);
        JsonArray data = new JsonArray();
        List<String> wanted =
                List.of(with.has("names") ? with.get("names").getAsString().split(",") : new String[] {""});
        found.values().forEach(sample -> data.add(row(sample, kind, wanted)));
        JsonObject json = new JsonObject();
        json.addProperty("from", since);
        json.addProperty("to", clock.getAsLong() - offset);
        json.addProperty("count", data.size());
        json.add("data", data);
        return json;
    }

    /** Whether no sample is within the retention period. */
    boolean isExpired() {
        long oldest = oldest();
        synchronized (this) {
            if (!newest.isEmpty()) {
                return newest.getLast().ts() < oldest;
            }
        }
        LongSummaryStatistics stored = new LongSummaryStatistics();
        file.read(sample -> stored.accept(sample.ts()));
        return stored.getMax() < oldest;
    }

    private synchronized long oldest() {
        return clock.getAsLong() - retentionMillis;
    }

    private static void take(TreeMap<Long, Sample> found, Sample sample, long since, long window, int limit) {
        if (sample.ts() >= since) {
            found.put(sample.ts() / window, sample);
            if (found.size() > limit) {
                found.pollFirstEntry();
            }
        }
    }

    private static JsonObject row(Sample sample, String kind, List<String> beginnings) {
        JsonObject row = new JsonObject();
        row.addProperty("ts", sample.ts());
        List<String> names = sample.names().of(kind);
        long[] values = sample.of(kind);
        for (int i = 0; i < values.length; i++) {
            if (beginnings.stream().anyMatch(names.get(i)::startsWith)) {
                row.addProperty(names.get(i), values[i]);
            }
        }
        return row;
    }
}
