package org.rmqtt.core.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.session.ClusterSide;
import org.rmqtt.core.session.ConnectionHistory;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;

/**
 * Tells the log again what it did not take while it had no leader: a client of this node that the shared state thinks is
 * connected, but that has had no connection for two looks, is reported. Confined to the cluster's thread.
 */
final class Reconciler {
    private static final int LOOKS = 3;

    private final Environment env;
    private final SessionRegistry registry;
    private final ClusterSide side;
    private final LogSwitch log;
    private long seenLost;
    private int looks;
    private Map<String, Long> suspects = new HashMap<>();

    Reconciler(Environment env, SessionRegistry registry, ClusterSide side, LogSwitch log) {
        this.side = side;
        this.env = env;
        this.registry = registry;
        this.log = log;
    }

    void reconcile(StateReplica replica, NodeRef own) {
        long lost = replica.lost();
        if (lost == seenLost && looks == 0) {
            return;
        }
        looks = lost == seenLost ? looks - 1 : LOOKS;
        seenLost = lost;
        Map<String, Long> found = new HashMap<>();
        List<Command> owed = new ArrayList<>();
        for (ClientRecord client : replica.clients()) {
            // a CONNECT may wait for a will, for its inbox or for a stalled loop
            if (client.isOnline() && client.owner().equals(own) && !side.isClaiming(client.connectionId())) {
                Session session = registry.get(client.clientId());
                if (session == null || !session.isOnline()) {
                    check(client, session, found, owed);
                }
            }
        }
        suspects = found;
        owed.forEach(command -> log.submit(command, ReplyHandler.NONE));
    }

    private void check(ClientRecord client, Session session, Map<String, Long> found, List<Command> owed) {
        long epoch = client.epoch();
        if (suspects.getOrDefault(client.clientId(), -1L) == epoch
                && (session == null || !session.residence().isRecovering())) {
            ConnectionHistory.Leaving leaving =
                    session == null ? null : session.history().leaving();
            owed.add(new Command.Disconnected(
                    log.node(),
                    client.clientId(),
                    epoch,
                    leaving == null ? client.expirySeconds() : leaving.expirySeconds(),
                    leaving == null || leaving.sendWill(),
                    env.currentTimeMillis()));
        }
        found.put(client.clientId(), epoch);
    }
}
