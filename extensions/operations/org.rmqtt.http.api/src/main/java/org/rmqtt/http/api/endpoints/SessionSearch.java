package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.ClientView;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Body;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.LargeReplies;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.ClientQuery;
import org.rmqtt.http.api.node.NodeQueries;

/** Finds sessions on all nodes, sorted and in pages. No node holds more of them than the page and those before it. */
public record SessionSearch(NodeQueries queries, BrokerRuntime runtime, Executor executor) {
    private static final int PAGE = 50;
    private static final int LONG_DIGITS = 19;

    /** Texts whose order is the wanted one, so that the pages of nodes can be merged. */
    private static final Map<String, Function<ClientView, String>> KEYS = new TreeMap<>(Map.of(
            "clientid", view -> "",
            "username", view -> Objects.requireNonNullElse(view.client().username(), ""),
            "ip_address", SessionSearch::addressDigits,
            "listener", view -> view.client().connection().listener(),
            "since", view -> digits(view.connected() ? view.connectedMillis() : view.disconnectedMillis()),
            "mqueue_len", view -> digits(view.queueMessages())));

    private static String digits(long number) {
        String text = Long.toString(number);
        return "0".repeat(LONG_DIGITS - text.length()) + text;
    }

    private static String addressDigits(ClientView view) {
        InetAddress address = view.client().connection().remote().getAddress();
        return address == null ? "" : HexFormat.of().formatHex(address.getAddress());
    }

    public void addTo(List<Endpoint> all) {
        queries.offer("sessions", this::own);
        all.add(new Endpoint(
                "GET",
                "/sessions",
                "search_sessions",
                "Searches the sessions of all nodes, with sorting and pagination; internal sessions only if text starts with $rmqtt",
                List.of(
                        "text",
                        "listener",
                        "connected",
                        "persistent",
                        "_gte_mqueue_len",
                        "sort",
                        "descending",
                        "offset",
                        "limit"),
                this::search));
    }

    private CompletionStage<Reply> search(Request request) {
        String sort = Objects.requireNonNullElse(request.text("sort"), "clientid");
        if (!KEYS.containsKey(sort)) {
            throw ApiException.bad("query parameter sort must be one of " + String.join(", ", KEYS.keySet()));
        }
        int limit = request.limit(PAGE);
        long offset = request.number("offset", 0, 0, request.maxRows() - limit);
        JsonObject with = Json.of(
                "query",
                ClientQuery.check(request),
                "text",
                request.text("text"),
                "listener",
                request.text("listener"),
                "persistent",
                request.flag("persistent"),
                "sort",
                sort,
                "descending",
                request.flag("descending"),
                "first",
                offset + limit);
        return queries.gather("sessions", with)
                .thenApplyAsync(
                        nodes -> nodes.reply(
                                "total",
                                nodes.sum("total"),
                                "items",
                                nodes.rows("items")
                                        .sorted(Comparator.comparing(
                                                row -> row.get("key").getAsString(), order(with)))
                                        .skip(offset)
                                        .limit(limit)
                                        .map(row -> row.get("session"))
                                        .toList()),
                        LargeReplies.forRows((int) offset + limit));
    }

    private static Comparator<String> order(JsonObject with) {
        return new Body("", with).flag("descending", false) ? Comparator.reverseOrder() : Comparator.naturalOrder();
    }

    private static Predicate<ClientView> wanted(JsonObject with) {
        Body body = new Body("", with);
        String text = body.text("text", "").toLowerCase(Locale.ROOT);
        String listener = body.text("listener", null);
        Predicate<ClientView> hasAddress = ClientQuery.hasAddress(body.text("text", ""));
        JsonElement persistent = with.get("persistent");
        // the broker's own sessions are no clients, so they are found only when asked for
        boolean withInternal = text.startsWith("$rmqtt") || ConnectionInfo.INNER.equals(listener);
        return ClientQuery.of(with.getAsJsonObject("query"))
                .and(view -> withInternal || !view.client().clientId().startsWith(Request.INNER_CLIENTS))
                .and(view -> listener == null
                        || listener.equals(view.client().connection().listener()))
                .and(view -> persistent.isJsonNull() || persistent.getAsBoolean() == (view.expirySeconds() > 0))
                .and(view -> ClientQuery.contains(view.client().clientId(), text)
                        || ClientQuery.contains(view.client().username(), text)
                        || ClientQuery.contains(view.client().connection().remoteText(), text)
                        || hasAddress.test(view));
    }

    private CompletionStage<JsonObject> own(JsonObject with) {
        Predicate<ClientView> wanted = wanted(with);
        Function<ClientView, String> key = KEYS.get(with.get("sort").getAsString());
        int most = with.get("first").getAsInt();
        ConcurrentSkipListMap<String, ClientView> first = new ConcurrentSkipListMap<>(order(with));
        AtomicInteger total = new AtomicInteger();
        Predicate<ClientView> collector = view -> {
            if (wanted.test(view)
                    && first.put(key.apply(view) + '\0' + view.client().clientId(), view) == null
                    && total.incrementAndGet() > most) {
                first.pollLastEntry();
            }
            return false;
        };
        return runtime.clients(collector, 1)
                .thenCompose(none -> runtime.wills(first.values().stream()
                        .map(view -> view.client().clientId())
                        .toList()))
                .thenApplyAsync(
                        wills -> {
                            JsonArray items = new JsonArray();
                            first.forEach((place, view) -> items.add(Json.of(
                                    "key",
                                    place,
                                    "session",
                                    ClientQuery.show(
                                            queries.self(),
                                            view,
                                            wills.get(view.client().clientId())))));
                            return Json.of("total", total.get(), "items", items);
                        },
                        executor);
    }
}
