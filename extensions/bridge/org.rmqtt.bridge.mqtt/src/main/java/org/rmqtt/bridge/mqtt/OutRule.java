package org.rmqtt.bridge.mqtt;

import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Route;
import org.rmqtt.bridge.settings.Placeholders;

/** What an entry or a line of {@code topics} publishes there; {@code retain} is null for that of the message. The bridge also fetches retained messages for the topics of a two-way rule, and {@link TwoWayRetained} sends the local ones. */
record OutRule(
        Route route,
        Function<Parcel, String> topic,
        UnaryOperator<QoS> qos,
        Boolean retain,
        boolean isTwoWay,
        List<String> shadows) {
    static List<OutRule> of(Table bridge, boolean withEntries) {
        boolean syncs = bridge.flag("sync_retained");
        List<InRule> inbound = InRule.of(bridge, !withEntries);
        return Stream.concat(
                        bridge.tables("entries").stream()
                                .filter(entry -> withEntries)
                                .map(entry -> ofEntry(entry, syncs)),
                        TopicMap.of(bridge, true).stream()
                                .map(map -> ofLine(map, syncs, bridge.flag("outgoing_retain"))))
                .map(rule -> rule.withInbound(inbound))
                .toList();
    }

    private static OutRule ofEntry(Table entry, boolean syncs) {
        Placeholders topic = new Placeholders(entry.text("remote.topic"));
        Integer qos = entry.number("remote.qos");
        Boolean retain = entry.flag("remote.retain");
        return new OutRule(
                Route.of(entry, syncs && !Boolean.FALSE.equals(retain)),
                parcel -> topic.fill(name -> valueInTopic(parcel, name)),
                its -> qos == null ? its : QoS.of(qos),
                retain,
                false,
                List.of());
    }

    private static OutRule ofLine(TopicMap map, boolean syncs, boolean retains) {
        return new OutRule(
                new Route(map.filter(), syncs, 0, false),
                parcel -> map.remap(parcel.topic()),
                map.line().qos()::min,
                retains ? null : Boolean.FALSE,
                false,
                map.shadows());
    }

    private OutRule withInbound(List<InRule> inbound) {
        boolean overlaps = inbound.stream()
                .filter(rule -> !Boolean.FALSE.equals(rule.retain()))
                .anyMatch(rule ->
                        Topics.common(rule.localFilter(), route.filter()).isPresent());
        return overlaps && !Boolean.FALSE.equals(retain)
                ? new OutRule(
                        new Route(route.filter(), false, route.skipLevels(), route.isJson(), route.mapping()),
                        topic,
                        qos,
                        retain,
                        true,
                        shadows)
                : this;
    }

    /** A control character in a publisher's name would make the other broker close the connection. */
    private static String valueInTopic(Parcel parcel, String placeholder) {
        String value = parcel.value(placeholder);
        return placeholder.equals("clientid") || placeholder.equals("username")
                ? Topics.replaceControl(value, '_')
                : value;
    }
}
