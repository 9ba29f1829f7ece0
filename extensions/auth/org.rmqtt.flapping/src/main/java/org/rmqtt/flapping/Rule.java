package org.rmqtt.flapping;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.access.Ban;
import org.rmqtt.api.access.FlappingBans;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Network;

/** The limit of one dimension: attempt number {@code maxCount} within the window causes a ban. */
record Rule(Ban.Kind kind, int maxCount, Duration window, Duration banTime, Predicate<ClientInfo> exempt) {
    /** The rules whose tables are present, in the order in which they are applied. */
    static List<Rule> all(Table settings) {
        List<Network> networks = exemptNetworks(settings);
        return Stream.of(Ban.Kind.values())
                .filter(kind ->
                        settings.flag("enable") && !settings.below(table(kind)).isEmpty())
                .map(kind -> new Rule(
                        kind,
                        settings.number(table(kind) + ".max_count"),
                        settings.duration(table(kind) + ".window_time"),
                        settings.duration(table(kind) + ".ban_time"),
                        exempt(kind, settings, networks)))
                .toList();
    }

    private static String table(Ban.Kind kind) {
        return "by_" + FlappingBans.dimension(kind);
    }

    private static Predicate<ClientInfo> exempt(Ban.Kind kind, Table settings, List<Network> networks) {
        if (kind == Ban.Kind.IPADDR) {
            return client -> networks.stream().anyMatch(network -> network.contains(client.address()));
        }
        Set<String> names = Set.copyOf(settings.texts("allow_" + kind.word() + "s"));
        return client -> names.contains(key(kind, client));
    }

    static List<Network> exemptNetworks(Table settings) {
        return settings.read(
                "allow_peerhosts",
                all -> settings.texts("allow_peerhosts").stream()
                        .map(Network::parse)
                        .toList());
    }

    /** What a client is counted by in a dimension; null if no ban could hold that value. */
    static @Nullable String key(Ban.Kind kind, ClientInfo client) {
        String key = switch (kind) {
            case CLIENTID -> client.clientId();
            case USERNAME -> client.username();
            case IPADDR -> client.host().toString();
        };
        return key == null || key.isEmpty() || key.length() > Ban.MAX_CHARS ? null : key;
    }
}
