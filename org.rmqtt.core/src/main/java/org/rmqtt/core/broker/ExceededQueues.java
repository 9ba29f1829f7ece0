package org.rmqtt.core.broker;

import java.util.List;
import java.util.Optional;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.core.routing.DrainReserve;
import org.rmqtt.core.routing.FullSessions;
import org.rmqtt.core.session.SessionNames;
import org.rmqtt.state.InnerIds;

/** The alarms for full queues that the consumers on this node have filled beyond their limits. Any thread. */
final class ExceededQueues {
    private static final int MAX_ALARMS = 20;

    private ExceededQueues() {}

    static List<Condition> conditions(FullSessions full) {
        return full.clients().stream()
                .filter(clientId -> full.reserveOf(clientId).anyMatch(DrainReserve::isUsed))
                .sorted()
                .limit(MAX_ALARMS)
                .map(ExceededQueues::condition)
                .distinct()
                .toList();
    }

    private static Condition condition(String clientId) {
        Optional<String> workQueue = InnerIds.workQueue(clientId);
        return new Condition(
                AlarmKind.QUEUE,
                workQueue.orElse(clientId),
                workQueue.map(name -> "queue " + name).orElse("the queue of " + SessionNames.describe(clientId))
                        + " exceeds its limit: consumers publish to it while it is full, and pausing them would be a deadlock");
    }
}
