package org.rmqtt.http.api.figures;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replicas of the other nodes' histories, which stand in for a node while it is unreachable. Thread-safe; it blocks. */
public final class HistoryReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryReplicas.class);
    private static final String FILE = "http-api-history-node-";

    /** A replica, or what an interrupted trim has left of one. */
    private static final Pattern NAME = Pattern.compile(FILE + "(\\d{1,18})(\\.new)?");

    /** An hour at the default sample interval. */
    private static final int IN_MEMORY = 720;

    private final Path directory;
    private final Supplier<Duration> retention;
    private final LongSupplier clock;
    private final Map<Long, History> replicas = new ConcurrentHashMap<>();

    /** Continues from the files in a directory; the clock gives the broker time. */
    public HistoryReplicas(Path directory, Supplier<Duration> retention, LongSupplier clock) {
        this.directory = directory;
        this.retention = retention;
        this.clock = clock;
    }

    private History of(long node) {
        History replica = replicas.computeIfAbsent(
                node, any -> new History(directory.resolve(FILE + node), retention.get(), clock, IN_MEMORY));
        replica.retention(retention.get());
        return replica;
    }

    /** Adds what {@link History#latest} has returned on another node. */
    public void add(long node, JsonObject sample) {
        if (sample.has("ts")) {
            of(node).add(
                            sample.get("ts").getAsLong(),
                            NodeFigures.read(sample.getAsJsonObject("stats")),
                            NodeFigures.read(sample.getAsJsonObject("metrics")));
        }
    }

    /** Replaces the error text of each node by the samples of its replica, if there are any, with the text as {@code error}. */
    public Map<Long, Object> fillIn(Map<Long, Object> answers, JsonObject query) {
        Map<Long, Object> filled = new LinkedHashMap<>(answers);
        answers.forEach((node, answer) -> {
            if (answer instanceof String error) {
                JsonObject samples = of(node).read(query).getAsJsonObject();
                samples.addProperty("error", error);
                filled.put(node, samples.getAsJsonArray("data").isEmpty() ? error : samples);
            }
        });
        return filled;
    }

    /** Deletes the replicas that have had no sample for the retention period, such as those of removed nodes. */
    public void deleteExpired() {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, FILE + "*")) {
            for (Path file : files) {
                Matcher name = NAME.matcher(file.getFileName().toString());
                if (name.matches() && of(Long.parseLong(name.group(1))).isExpired()) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            LOG.warn("Failed to delete expired metrics history in {}: {}", directory, e.toString());
        }
        replicas.keySet().removeIf(node -> !Files.exists(directory.resolve(FILE + node)));
    }
}
