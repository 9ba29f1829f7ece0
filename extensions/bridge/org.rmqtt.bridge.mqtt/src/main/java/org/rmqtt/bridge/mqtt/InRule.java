package org.rmqtt.bridge.mqtt;

import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.bridge.Mapping;
import org.rmqtt.bridge.settings.Placeholders;

/** What an entry or a line of {@code topics} subscribes to there; {@code localQos} and {@code retain} are null for those of the message. */
record InRule(
        TopicFilter filter,
        int qos,
        UnaryOperator<String> topic,
        Integer localQos,
        Boolean retain,
        boolean takesEmpty,
        Mapping mapping,
        List<String> shadows) {

    static List<InRule> of(Table bridge, boolean withEntries) {
        return Stream.concat(
                        bridge.tables("entries").stream()
                                .filter(entry -> withEntries)
                                .map(InRule::ofEntry),
                        TopicMap.of(bridge, false).stream().map(InRule::ofLine))
                .toList();
    }

    private static InRule ofEntry(Table entry) {
        Placeholders topic = new Placeholders(entry.text("local.topic"));
        return new InRule(
                TopicFilter.parse(entry.text("remote.topic")).orElseThrow(),
                entry.number("remote.qos"),
                remote -> topic.fill(name -> remote),
                entry.number("local.qos"),
                entry.flag("local.retain"),
                entry.flag("local.allow_empty_forward"),
                Mapping.of(entry),
                List.of());
    }

    private static InRule ofLine(TopicMap map) {
        TopicFilter filter = TopicFilter.parse(map.filter()).orElseThrow();
        return new InRule(filter, map.line().qos().value(), map::remap, null, null, true, Mapping.NONE, map.shadows());
    }

    boolean matches(String remoteTopic) {
        return Topics.matches(filter.filter(), remoteTopic) && !TopicMap.isShadowed(shadows, remoteTopic);
    }

    boolean accepts(byte[] payload) {
        return takesEmpty || payload.length > 0;
    }

    /** The QoS of the local message. */
    QoS qosFor(QoS received) {
        return localQos == null ? received.min(QoS.of(qos)) : QoS.of(localQos);
    }

    /** Whether a subscription to this brings all that another rule wants. */
    boolean covers(InRule other) {
        return Objects.equals(filter.group(), other.filter.group())
                && Topics.covers(filter.filter(), other.filter.filter());
    }

    /** Made of the filter, so that it holds for a session that earlier settings have left. */
    int subscriptionId() {
        return 1 + Math.floorMod(filter.text().hashCode(), 268_435_455);
    }

    /** The local topics that it publishes to; all if its template does not map the filter to a filter. */
    String localFilter() {
        String mapped = topic.apply(filter.filter());
        return Topics.isValidFilter(mapped) ? mapped : "#";
    }
}
