package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.rmqtt.api.access.Ban;
import org.rmqtt.api.access.FlappingBans;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.AddressTerm;

/** RMQTT's routes for the bans of {@code rmqtt-flapping}. */
public record FlappingEndpoints(Supplier<Optional<FlappingBans>> plugin) {
    private static final String PATH = "/flapping/banned";

    /** Adds the endpoints. */
    public void addTo(List<Endpoint> all) {
        all.add(new Endpoint(
                "GET",
                PATH,
                "get_flapping_banned",
                "Lists the active bans of rmqtt-flapping, newest first",
                List.of("dimension", "key", "offset", "limit"),
                this::list));
        all.add(new Endpoint(
                "DELETE",
                PATH,
                "unban_flapping",
                "Lifts a ban of rmqtt-flapping",
                List.of("dimension", "key"),
                this::lift));
    }

    private CompletionStage<Reply> list(Request request) {
        Optional<Ban.Kind> kind = Optional.ofNullable(request.text("dimension")).map(FlappingEndpoints::kind);
        String key = request.text("key");
        AddressTerm term = new AddressTerm(Objects.requireNonNullElse(key, ""));
        long offset = request.number("offset", 0, 0, Integer.MAX_VALUE);
        int limit = request.limit();
        Optional<FlappingBans> flapping = plugin.get();
        List<FlappingBans.Entry> all = flapping.map(FlappingBans::all).orElse(List.of());
        List<FlappingBans.Entry> matching = all.stream()
                .filter(entry -> kind.isEmpty() || entry.ban().kind() == kind.get())
                .filter(entry -> key == null
                        || entry.ban().value().equals(key)
                        || (entry.ban().kind() == Ban.Kind.IPADDR
                                && term.matches(entry.ban().value())))
                .toList();
        return Endpoints.done(Json.of(
                "available", flapping.filter(FlappingBans::isCounting).isPresent(),
                "items",
                        matching.stream()
                                .skip(offset)
                                .limit(limit)
                                .map(FlappingEndpoints::row)
                                .toList(),
                "has_more", offset + limit < matching.size(),
                "banned_count", all.size()));
    }

    private static JsonObject row(FlappingBans.Entry entry) {
        Ban ban = entry.ban();
        return Json.of(
                "dimension", FlappingBans.dimension(ban.kind()),
                "key", ban.value(),
                "count", entry.attempts(),
                "banned_at", Json.brokerTime(entry.sinceMillis()),
                "banned_until", Json.brokerTime(ban.untilMillis()),
                "remaining_ms", Math.max(0, ban.untilMillis() - BrokerTime.millis()),
                "last_clientid", entry.lastClientId(),
                "last_ipaddress", entry.lastAddress());
    }

    private CompletionStage<Reply> lift(Request request) {
        String dimension = request.asked("dimension");
        Ban.Kind kind = kind(dimension);
        String key = request.asked("key");
        return plugin.get()
                .map(flapping -> flapping.lift(kind, key))
                .orElseGet(() -> CompletableFuture.completedFuture(false))
                .thenApply(isLifted -> {
                    if (!isLifted) {
                        throw ApiException.missing("ban not found");
                    }
                    return Reply.json(Json.of("dimension", dimension, "key", key, "unbanned", true));
                });
    }

    private static Ban.Kind kind(String dimension) {
        return Stream.of(Ban.Kind.values())
                .filter(kind -> FlappingBans.dimension(kind).equals(dimension))
                .findFirst()
                .orElseThrow(
                        () -> ApiException.bad("query parameter dimension must be clientid, username or peerhost"));
    }
}
