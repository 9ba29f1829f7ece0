package org.rmqtt.test.support.history;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.rmqtt.test.support.history.ClientHistory.Delivery;
import org.rmqtt.test.support.history.ClientHistory.Kind;
import org.rmqtt.test.support.history.ClientHistory.Message;

/** QoS 2 is exactly-once per session and per shared group, and a will is published once. */
final class DuplicateCheck {
    private DuplicateCheck() {}

    static Optional<String> violation(ClientHistory client) {
        boolean isPerConnection = client.isClean() || !client.retainsQos2State();
        Map<String, Delivery> seen = new HashMap<>();
        for (Delivery next : client.deliveries()) {
            Message message = next.message();
            Delivery first = seen.putIfAbsent(message.text() + (isPerConnection ? " @" + next.connection() : ""), next);
            if (first != null && message.qos() == 2) {
                return Optional.of("duplicate: " + client.id() + " got '" + message.text() + "' twice");
            }
            // a will with QoS 1 may be retransmitted, with its packet identifier
            if (first != null && message.kind() == Kind.WILL && first.packetId() != next.packetId()) {
                return Optional.of("duplicate will: " + client.id() + " got '" + message.text() + "' twice");
            }
        }
        return Optional.empty();
    }

    static Optional<String> violationInGroup(
            List<ClientHistory> members, Map<String, ClientHistory.Publication> byText, FaultTimeline timeline) {
        Set<String> seen = new HashSet<>();
        return members.stream()
                .flatMap(member -> member.deliveries().stream())
                .map(Delivery::message)
                .filter(message -> message.qos() == 2 && !seen.add(message.text()))
                .filter(message -> members.stream()
                        .noneMatch(member -> Optional.ofNullable(byText.get(message.text()))
                                .filter(sent -> timeline.mayHaveFailedInRedirect(member, sent))
                                .isPresent()))
                .findFirst()
                .map(message -> "duplicate in group: two members got '" + message.text() + "'");
    }
}
