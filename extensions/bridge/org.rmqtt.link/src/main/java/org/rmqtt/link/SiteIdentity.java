package org.rmqtt.link;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.UserProperty;

/**
 * Who a dialing side is. It is a User Property of both CONNECT packets, and the accepting side stores that of a name's holder. The text is
 * {@code key=value} pairs with spaces between them; a reader ignores unknown keys.
 *
 * @param instance is random, and new with each start of the plug-in
 * @param earlier the previous instances of the data directory; of a stored holder, the one that it has succeeded
 * @param rivals of a stored holder, the instances that have turned out to be its clones
 * @param cluster empty for a standalone node
 * @param nodes the ids of the cluster's nodes that are up
 * @param retry the longest time between two of its connects
 */
record SiteIdentity(
        String instance,
        List<String> earlier,
        List<String> rivals,
        String node,
        String cluster,
        List<String> nodes,
        Duration retry) {

    static final String PROPERTY = LinkIds.PREFIX + "site";
    static final Pattern TOKEN = Pattern.compile("[\\w.:-]{1,64}");

    private static final int MAX_CHARS = 8192;
    private static final long MAX_RETRY_SECONDS = 3600;

    /** Empty if the side has sent none, or a malformed one. */
    static Optional<SiteIdentity> of(List<UserProperty> connect) {
        return connect.stream()
                .filter(property -> property.name().equals(PROPERTY))
                .findFirst()
                .flatMap(property -> parse(property.value()));
    }

    static Optional<SiteIdentity> parse(String text) {
        if (text.length() > MAX_CHARS) {
            return Optional.empty();
        }
        Map<String, String> values = new HashMap<>();
        for (String pair : text.split(" ", -1)) {
            int equals = pair.indexOf('=');
            if (equals > 0) {
                values.put(pair.substring(0, equals), pair.substring(equals + 1));
            }
        }
        String retry = token(values, "retry");
        long seconds = retry.matches("\\d{1,9}") ? Math.min(Long.parseLong(retry), MAX_RETRY_SECONDS) : 0;
        return Optional.of(new SiteIdentity(
                        token(values, "instance"),
                        tokens(values, "earlier"),
                        tokens(values, "rivals"),
                        token(values, "node"),
                        token(values, "cluster"),
                        tokens(values, "nodes"),
                        Duration.ofSeconds(seconds)))
                .filter(identity -> !identity.instance.isEmpty());
    }

    private static String token(Map<String, String> values, String key) {
        return tokens(values, key).stream().findFirst().orElse("");
    }

    private static List<String> tokens(Map<String, String> values, String key) {
        return Arrays.stream(values.getOrDefault(key, "").split(",", -1))
                .filter(TOKEN.asMatchPredicate())
                .toList();
    }

    String text() {
        return Stream.of(
                        "instance=" + instance,
                        "earlier=" + String.join(",", earlier),
                        "rivals=" + String.join(",", rivals),
                        "node=" + node,
                        "cluster=" + cluster,
                        "nodes=" + String.join(",", nodes),
                        "retry=" + (retry.isZero() ? "" : retry.toSeconds()))
                .filter(pair -> !pair.endsWith("="))
                .collect(Collectors.joining(" "));
    }

    /** This site as the stored holder of a name. */
    String asHolder(List<String> succeeded, List<String> clones) {
        return new SiteIdentity(instance, succeeded, clones, node, cluster, List.of(), Duration.ZERO).text();
    }

    /** Whether it is an instance, or has been started from that one's data. */
    boolean descendsFrom(String other) {
        return instance.equals(other) || earlier.contains(other);
    }
}
