package org.rmqtt.http.api.watch;

import com.google.gson.JsonObject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.Audit;
import org.rmqtt.http.api.http.Json;

/** The last things that went wrong for clients, also for those that never got a session. Thread-safe. */
public final class ClientErrors implements BrokerListener {
    public static final List<String> EVENTS = List.of("ConnectRefused", "ClientDisconnected", "AccessDenied");

    private static final int CLIENTS = 1000;
    private static final int OF_EACH = 5;

    private record Failure(long millis, String text, long times) {}

    /** By the beginning of the identifier; the one that was used longest ago comes first. */
    private final Map<String, Deque<Failure>> clients = new LinkedHashMap<>(16, 0.75f, true);

    @Override
    public void onEvent(BrokerEvent event) {
        switch (event) {
            case BrokerEvent.ConnectRefused e ->
                add(e, "CONNECT refused: " + e.reason().text(), e.detail());
            case BrokerEvent.ClientDisconnected e
            when e.reason().isError() -> add(e, "disconnected: " + e.reason().text(), e.detail());
            case BrokerEvent.AccessDenied e -> add(e, e.action() + " to " + e.topic() + " denied", e.reason());
            default -> {}
        }
    }

    private synchronized void add(BrokerEvent event, String what, String why) {
        String text = Audit.cut(why == null ? what : what + ": " + why);
        Deque<Failure> last = clients.computeIfAbsent(Audit.cut(event.clientId()), id -> new ArrayDeque<>());
        long before = !last.isEmpty() && last.getLast().text.equals(text) ? last.removeLast().times : 0;
        last.add(new Failure(event.timeMillis(), text, before + 1));
        if (last.size() > OF_EACH) {
            last.remove();
        }
        if (clients.size() > CLIENTS) {
            clients.remove(clients.keySet().iterator().next());
        }
    }

    public synchronized List<JsonObject> of(long node, String clientId) {
        return clients.getOrDefault(Audit.cut(clientId), new ArrayDeque<>()).stream()
                .map(each -> Json.of(
                        "ts",
                        BrokerTime.toSystem(each.millis),
                        "node_id",
                        node,
                        "text",
                        each.text,
                        "times",
                        each.times))
                .toList();
    }
}
