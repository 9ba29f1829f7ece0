package org.rmqtt.bridge;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.tenant.Tenant;

/**
 * The topics below {@code $SYS/} and {@code $tenant/} that a bridge may publish to: those that its settings name. Access rules do not apply
 * to a bridge, so a placeholder must not let a remote system or a client choose such a topic. Immutable.
 */
final class ReservedTopics {
    /** A reserved root, and what follows it up to a placeholder, a wildcard, or the end of a word in {@code topics}. */
    private static final Pattern NAMED = Pattern.compile("\\$(?:SYS|tenant)/(?:(?!\\$\\{)[^+#\\s\"])*+");

    private final List<String> prefixes;

    ReservedTopics(Stream<String> configuredTopics) {
        prefixes = configuredTopics
                .flatMap(text -> NAMED.matcher(text).results())
                .map(MatchResult::group)
                .toList();
    }

    static ReservedTopics of(Table bridge) {
        Stream<String> ofEntries = bridge.tables("entries").stream()
                .flatMap(entry -> Stream.of("local.topic", "local.topics", "remote.topic")
                        .filter(entry::has)
                        // separates the items of a list
                        .map(key -> entry.text(key).replace(",", " ")));
        return new ReservedTopics(
                Stream.concat(ofEntries, bridge.has("topics") ? bridge.texts("topics").stream() : Stream.empty()));
    }

    /**
     * Checks the local topic of an incoming message.
     *
     * @throws IllegalArgumentException if the bridge may not publish to it
     */
    void check(String topic) {
        if ((topic.startsWith("$SYS/") || Tenant.isMounted(topic))
                && prefixes.stream().noneMatch(topic::startsWith)) {
            throw new IllegalArgumentException("the bridge's settings do not name the reserved topic " + topic);
        }
    }

    /**
     * Checks the topic of a republished message. It may go from one tenant to another only if the settings name the other tenant.
     *
     * @throws IllegalArgumentException if the bridge may not publish to it
     */
    void check(String sourceTopic, String topic) {
        check(topic);
        Tenant source = Tenant.of(sourceTopic);
        Tenant target = Tenant.of(topic);
        if (source != null
                && target != null
                && !source.equals(target)
                && prefixes.stream().noneMatch(prefix -> topic.startsWith(prefix) && !prefix.equals(Tenant.ROOT))) {
            throw new IllegalArgumentException(
                    "a placeholder leads from tenant " + source + " to the reserved topic " + topic);
        }
    }
}
