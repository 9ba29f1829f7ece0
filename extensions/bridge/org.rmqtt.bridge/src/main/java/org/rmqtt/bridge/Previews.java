package org.rmqtt.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.rmqtt.api.bridge.BridgeTester.Preview;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Topics;

/** Runs a sample message through the entries of a bridge. */
final class Previews {
    private static final Preview FILTERED = new Preview(false, "the condition is false");
    private static final Preview NO_ITEMS =
            new Preview(false, "the condition is false, or local.for_each has no items");

    private Previews() {}

    static List<Preview> outgoing(BridgePlugin plugin, Site site, Message message) {
        List<Route> routes = plugin.routes(site.settings());
        List<Preview> previews = new ArrayList<>();
        routes.forEach(route -> previews.add(
                Topics.matches(route.filter(), message.topic())
                        ? route.mapping().hasItems() ? NO_ITEMS : FILTERED
                        : new Preview(false, "the topic does not match " + route.filter())));
        for (Parcel parcel :
                new Outlet(site, routes, Duration.ZERO, System::nanoTime, new SplittableRandom()).preview(message)) {
            previews.set(
                    parcel.route(),
                    parcel.failure == null
                            ? attempt(() -> new Preview(true, plugin.describe(site.settings(), parcel)))
                            : new Preview(false, parcel.failure));
        }
        return previews;
    }

    /** The remote system decides which entries receive a message, so all are shown. */
    static List<Preview> incoming(Table bridge, Message message) {
        return bridge.tables("entries").stream()
                .map(entry -> Mapping.of(entry))
                .map(mapping -> attempt(() -> {
                    Map<String, Object> results = mapping.evaluate(Mapping.variables(message));
                    return results == null
                            ? FILTERED
                            : new Preview(
                                    true,
                                    new String(mapping.reshape(message, results).payload(), UTF_8));
                }))
                .toList();
    }

    private static Preview attempt(Supplier<Preview> preview) {
        try {
            return preview.get();
        } catch (IllegalArgumentException e) {
            return new Preview(false, e.getMessage());
        }
    }
}
