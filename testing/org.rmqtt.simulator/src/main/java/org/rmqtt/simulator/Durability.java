package org.rmqtt.simulator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.core.broker.Broker;
import org.rmqtt.core.cluster.replication.ReplicaSet;
import org.rmqtt.core.inbox.RecordRef;
import org.rmqtt.core.session.Session;
import org.rmqtt.simulator.world.Coverage;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.InboxPlace;

/**
 * Checks what the histories seldom show, since only crashes at the right moment would turn it into a loss: that each acknowledged
 * message is on {@code min_replicas} disks unless its persistent subscribers have it, and that followers hold what they have confirmed.
 */
final class Durability {
    private static final long COMPARE_MILLIS = 200;

    /** The text of a message of the {@link Workload}. */
    private static final Pattern TEXT = Pattern.compile("pub\\d q\\d \\d+\\.");

    private final SimCluster cluster;
    private final List<SimClient> clients;
    private final History history;
    private final RetainedCheck retained;

    /** The nodes that have ever synced each message. */
    private final Map<String, Set<Long>> synced = new HashMap<>();

    Durability(SimCluster cluster, List<SimClient> clients, Timeline timeline) {
        this.history = new History(clients, timeline);
        this.cluster = cluster;
        this.clients = clients;
        this.retained = new RetainedCheck(cluster, clients, timeline);
    }

    void watch() {
        cluster.nodes().forEach(node -> node.disk().onDurable(bytes -> note(node.id(), bytes)));
        clients.forEach(client -> client.onAcknowledged(this::check));
        compareReplicas();
    }

    private void note(long node, byte[] bytes) {
        String all = new String(bytes, ISO_8859_1);
        Matcher text = TEXT.matcher(all);
        // much faster than a search by the matcher
        for (int at = all.indexOf("pub"); at >= 0; at = all.indexOf("pub", at + 1)) {
            if (text.region(at, all.length()).lookingAt()) {
                synced.computeIfAbsent(text.group(), key -> new HashSet<>()).add(node);
            }
        }
    }

    /** Only a sync counts. An operator who unloads the storage plug-in waives that disk for the messages in flight meanwhile. */
    private void check(Publication sent) {
        Published message = sent.message();
        cluster.nodes().forEach(node -> node.disk().settle());
        Set<Long> nodes = synced.getOrDefault(message.text(), Set.of());
        int disks = nodes.size();
        long waived = cluster.nodes().stream()
                .filter(node -> !nodes.contains(node.id()) && node.hasRunWithoutStorageSince(sent.sentMillis()))
                .count();
        boolean mayHaveExpired = History.mayExpire(message)
                && sent.acknowledgedMillis() >= sent.sentMillis() + 1000 * message.expirySeconds();
        if (disks < cluster.settings().policy().minReplicas() - waived && !mayHaveExpired) {
            if (retained.mustBeDurable(sent)) {
                throw new AssertionError(
                        "retained not durable: '" + message.text() + "' was acknowledged on " + disks + " disks");
            }
            history.stillAwaiting(sent).ifPresent(subscriber -> {
                throw new AssertionError("not durable: '" + message.text() + "' was acknowledged on " + disks
                        + " disks, before " + subscriber.id() + " had it");
            });
        }
    }

    private void compareReplicas() {
        for (ClientRecord client : cluster.log().state().clients()) {
            Broker primary = cluster.node(client.owner().id()).broker();
            Session session = primary == null ? null : primary.registry().get(client.clientId());
            InboxPlace place = client.inbox();
            if (place != null
                    && session != null
                    && session.followers() instanceof ReplicaSet replicas
                    && replicas.term() == place.term()) {
                place.copies()
                        .forEach(follower -> compare(
                                session, replicas, place, cluster.node(follower).broker()));
            }
        }
        cluster.nodes().stream().map(SimNode::broker).filter(Objects::nonNull).forEach(this::noteEviction);
        cluster.scheduler().afterMillis(COMPARE_MILLIS, this::compareReplicas);
    }

    private void noteEviction(Broker broker) {
        if (!cluster.coverage().reached().contains(Coverage.EVICTION)
                && clients.stream()
                        .map(client -> broker.registry().get(client.id()))
                        .filter(session -> session != null && session.inbox().log() != null)
                        .flatMap(session -> session.inbox().log().records().all().stream())
                        .anyMatch(record -> record.content() == null)) {
            cluster.coverage().add(Coverage.EVICTION);
        }
    }

    private static void compare(Session session, ReplicaSet replicas, InboxPlace place, Broker follower) {
        if (follower != null && replicas.isInSync(follower.cluster().hub().own())) {
            List<Long> expected = numbers(session.inbox().log().records().all());
            List<Long> held = numbers(follower.cluster().replicas().records(place.id()));
            if (!held.equals(expected)) {
                throw new AssertionError("wrong replica: a follower of " + session.clientId() + " holds " + held
                        + " instead of " + expected);
            }
        }
    }

    private static List<Long> numbers(List<RecordRef> records) {
        return records.stream().map(RecordRef::number).toList();
    }
}
