package org.rmqtt.http.api.node;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.deadletter.DeadLetterStore;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.RemovedFeed;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Json;

/** The backlogs that this node has of bridges, links and web-hook rules that are no longer configured. */
public record RemovedBridges(BrokerRuntime runtime) {
    /** The state in their rows. */
    public static final String STATE = "removed";

    CompletionStage<List<JsonObject>> rows() {
        return runtime.removedFeeds().thenApply(feeds -> {
            Map<String, JsonObject> rows = new TreeMap<>();
            for (RemovedFeed feed : feeds) {
                List<String> levels = List.of(feed.name().split("/", -1));
                // work queues have their own list
                if (levels.size() > 1 && !feed.name().startsWith("$")) {
                    JsonObject row = rows.computeIfAbsent(
                            levels.get(0) + "/" + levels.get(1), key -> row(levels.get(0), levels.get(1)));
                    add(row, feed.queue(), levels.size() > 2);
                }
            }
            return List.copyOf(rows.values());
        });
    }

    private JsonObject row(String plugin, String name) {
        JsonObject row = Json.of("plugin", plugin, "name", name, "node_id", runtime.nodeId());
        row.addProperty("server", "");
        row.addProperty("state", STATE);
        row.addProperty("last_error", "");
        row.addProperty("last_error_at", Json.brokerTime(0));
        List.of("queue_messages", "queue_bytes", "queue_age_seconds", "dead_letters")
                .forEach(field -> row.addProperty(field, 0));
        return row;
    }

    private static void add(JsonObject row, Feed.Queue queue, boolean isDeadLetters) {
        if (isDeadLetters) {
            add(row, "dead_letters", queue.messages());
            return;
        }
        add(row, "queue_messages", queue.messages());
        add(row, "queue_bytes", queue.bytes());
        long ageSeconds = queue.oldestMillis() == 0 ? 0 : (BrokerTime.millis() - queue.oldestMillis()) / 1000;
        row.addProperty(
                "queue_age_seconds",
                Math.max(ageSeconds, row.get("queue_age_seconds").getAsLong()));
    }

    private static void add(JsonObject row, String field, long more) {
        row.addProperty(field, row.get(field).getAsLong() + more);
    }

    /** Answers a request for a bridge that does not run on this node; completes with the number of deleted messages. */
    CompletionStage<Long> run(String what, String plugin, String name, boolean isForOneLetter) {
        return rows().thenCompose(rows -> {
            if (rows.stream().noneMatch(row -> BridgeActions.describes(row, plugin, name))) {
                throw BridgeActions.missing(plugin, name);
            }
            if (what.equals("bridge.drop")) {
                return runtime.deleteFeed(plugin + "/" + name);
            }
            if (what.equals("bridge.letters.purge") && !isForOneLetter) {
                return runtime.deleteFeed(plugin + "/" + name + DeadLetterStore.SUFFIX);
            }
            throw new ApiException(409, "bridge " + name + " is not configured; configure or delete it");
        });
    }

    /** Deletes the queue and the dead letters of a bridge, unless it runs on this node; completes with the number of messages. */
    CompletionStage<Long> delete(String plugin, String name) {
        String feed = plugin + "/" + name;
        return runtime.deleteFeed(feed).thenCombine(runtime.deleteFeed(feed + DeadLetterStore.SUFFIX), Long::sum);
    }
}
