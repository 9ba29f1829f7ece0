package org.rmqtt.bridge.mqtt;

import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.Topics;

/**
 * One direction of a line of {@code topics}.
 *
 * @param shadows the filters of the lines that take precedence over this one
 * @param isAsMosquitto whether a topic that is shorter than its prefix gets the new prefix in front of it
 */
record TopicMap(TopicLine line, String prefix, String newPrefix, List<String> shadows, boolean isAsMosquitto) {
    /** Mosquitto sends a message once, and the first matching line with a prefix remaps it. Of the others, the highest QoS wins here. */
    private static int rank(TopicLine line) {
        return (line.localPrefix() + line.remotePrefix()).isEmpty()
                ? 3 - line.qos().value()
                : 0;
    }

    static List<TopicMap> of(Table bridge, boolean isOut) {
        boolean isAsMosquitto = bridge.flag("remap_as_mosquitto");
        List<TopicLine> lines = bridge.texts("topics").stream()
                .map(TopicLine::parse)
                .filter(isOut ? TopicLine::isOut : TopicLine::isIn)
                .sorted(Comparator.comparingInt(line -> isAsMosquitto ? rank(line) : 0))
                .toList();
        List<String> filters = lines.stream()
                .map(line -> (isOut ? line.localPrefix() : line.remotePrefix()) + line.pattern())
                .toList();
        return IntStream.range(0, lines.size())
                .mapToObj(i -> new TopicMap(
                        lines.get(i),
                        isOut ? lines.get(i).localPrefix() : lines.get(i).remotePrefix(),
                        isOut ? lines.get(i).remotePrefix() : lines.get(i).localPrefix(),
                        filters.subList(0, isAsMosquitto ? i : 0).stream()
                                .filter(earlier ->
                                        Topics.common(earlier, filters.get(i)).isPresent())
                                .toList(),
                        isAsMosquitto))
                .toList();
    }

    static boolean isShadowed(List<String> shadows, String topic) {
        return !shadows.isEmpty() && shadows.stream().anyMatch(filter -> Topics.matches(filter, topic));
    }

    String filter() {
        return prefix + line.pattern();
    }

    /** {@code a/#} matches {@code a}, which is shorter than its prefix. */
    String remap(String topic) {
        if (topic.startsWith(prefix)) {
            return newPrefix + topic.substring(prefix.length());
        }
        return isAsMosquitto ? newPrefix + topic : newPrefix.replaceFirst("/$", "");
    }
}
