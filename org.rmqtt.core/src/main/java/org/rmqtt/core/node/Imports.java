package org.rmqtt.core.node;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.Obligation;

/** What a node owns in one log, said so that it can go into another. */
public final class Imports {
    private Imports() {}

    /** One session, not yet said for any log. */
    public record Session(ClientRecord client, Obligation pendingWill, List<Command.Filter> filters, boolean online) {
        /** Whether nobody stores the QoS 1 and 2 messages for this client while its node is down. */
        public boolean missesMessages() {
            return client.inbox() == null
                    && !SessionKind.of(client.clientId()).isInternal()
                    && filters.stream().anyMatch(filter -> filter.options().qos() != QoS.AT_MOST_ONCE);
        }

        /** For a standalone log. With {@code renumbers}, a connection outranks the end that a cluster reports for it. */
        Command.Import command(NodeRef origin, boolean renumbers, long nowMillis) {
            long number = client.connectionNumber() + (renumbers && online ? 1 : 0);
            return command(origin, client.connectionId(), number, false, nowMillis);
        }

        /** For a cluster, which must not take it for a repeat of what an earlier incarnation has imported. */
        public Command.Import joining(NodeRef origin, boolean returning, long nowMillis) {
            return command(
                    origin,
                    client.connectionId() + origin.incarnation(),
                    client.connectionNumber(),
                    returning,
                    nowMillis);
        }

        private Command.Import command(
                NodeRef origin, long connectionId, long connectionNumber, boolean returning, long nowMillis) {
            return new Command.Import(
                    origin,
                    client.clientId(),
                    connectionId,
                    online,
                    client.timeMillis(),
                    client.expirySeconds(),
                    online ? client.will() : pendingWill == null ? null : pendingWill.will(),
                    pendingWill == null ? 0 : pendingWill.dueMillis(),
                    filters,
                    returning,
                    client.maxQueue(),
                    nowMillis,
                    client.ownership(),
                    client.lastConnect(),
                    connectionNumber);
        }
    }

    /** The sessions of a node, as they are now; call it while nothing is applied. */
    public static List<Session> of(BrokerState state, NodeRef node, boolean onlineOnly) {
        List<Session> sessions = new ArrayList<>();
        for (ClientRecord client : state.clients()) {
            if (client.owner().equals(node) && (!onlineOnly || state.leavesWithOwner(client))) {
                List<Command.Filter> filters = client.subscriptions().stream()
                        .map(each -> new Command.Filter(each.filter(), each.options()))
                        .toList();
                sessions.add(
                        new Session(client.copy(), state.pendingWill(client.clientId()), filters, client.isOnline()));
            }
        }
        return sessions;
    }
}
