package org.rmqtt.simulator.scenario;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.core.broker.BrokerAccess;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** Steps for scenarios in which every node has the same users and rules, also after a restart. */
abstract class AccessScenario extends BroadcastScenario {
    enum Topology {
        SINGLE,
        RAFT,
        BROADCAST
    }

    /** Whether the authenticator vouches for the user names of new connections. */
    boolean verifiesNames = true;

    /** A node other than the first, if there is one. */
    long otherNode;

    private BiPredicate<ClientInfo, String> isDenied = (client, topic) -> false;

    final void start(Topology topology, Object... plugins) {
        create(1, SimCluster.Settings.of(topology == Topology.SINGLE ? 1 : 3));
        otherNode = topology == Topology.SINGLE ? 1 : 2;
        Authorizer rules = (client, _, topic, _, _) -> isDenied.test(client, topic) ? Verdict.DENY : Verdict.ABSTAIN;
        Authenticator users = new Authenticator() {
            @Override
            public CompletionStage<AuthDecision> authenticate(ClientInfo client, byte[] password) {
                AuthDecision.Allow allow = new AuthDecision.Allow(false, Grant.NONE);
                return CompletableFuture.completedFuture(verifiesNames ? allow : allow.withUnverifiedUsername());
            }
        };
        cluster.nodes()
                .forEach(node -> node.onBoot(() -> {
                    BrokerAccess.append(node.broker(), rules);
                    BrokerAccess.append(node.broker(), users);
                    List.of(plugins).forEach(plugin -> BrokerAccess.append(node.broker(), plugin));
                }));
        if (topology == Topology.BROADCAST) {
            startBroadcast();
        } else {
            cluster.start();
        }
    }

    /** Replaces the rules by one that denies a user the topics and filters with a prefix. */
    final void deny(String user, String prefix) {
        isDenied = (client, topic) -> user.equals(client.username()) && topic.startsWith(prefix);
        cluster.nodes().forEach(node -> BrokerAccess.rulesChanged(node.broker()));
        settle();
    }

    /** A client that is not connected yet. */
    final SimClient client(String id, String user, boolean isClean) {
        return new SimClient(cluster, id, isClean).withMqtt5(4).withUsername(user);
    }

    final void restartFirstNode() {
        cluster.node(1).kill();
        cluster.start();
    }
}
