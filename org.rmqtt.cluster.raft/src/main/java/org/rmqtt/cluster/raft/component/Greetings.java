package org.rmqtt.cluster.raft.component;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.rmqtt.api.cluster.NotListedException;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.cluster.raft.formation.Greeting;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.cluster.raft.server.Causes;
import org.rmqtt.cluster.raft.settings.RaftSettings;

/** One round in which all listed nodes are greeted at once; over when all have answered or failed, or its time is. */
final class Greetings {
    private final Map<Long, Greeting> answers = new ConcurrentHashMap<>();
    private final Map<Long, String> missing = new ConcurrentSkipListMap<>();
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger unlisted = new AtomicInteger();
    private final Identity asker;
    private final long end;

    private Greetings(Identity asker, long end) {
        this.asker = asker;
        this.end = end;
    }

    static Greetings ask(Identity own, RaftSettings settings, PeerNetwork network, long nanos) {
        Greetings round = new Greetings(own, System.nanoTime() + nanos);
        byte[] greeting = new Greeting(own, settings.membership().peers().toString(), 0, List.of(), OptionalLong.of(-1))
                .toBytes();
        for (long other : settings.membership().peers().addresses().keySet()) {
            if (other != settings.nodeId()) {
                round.open.incrementAndGet();
                round.missing.put(other, "has not responded");
                network.ask(other, Greeting.SUBJECT, greeting)
                        .thenAccept(answer -> round.answers.put(other, Greeting.of(answer)))
                        .whenComplete((done, failure) -> round.ended(other, failure));
            }
        }
        return round;
    }

    private void ended(long node, Throwable failure) {
        if (failure == null) {
            missing.remove(node);
        } else {
            missing.put(node, Causes.text(failure));
            if (failure.getCause() instanceof NotListedException) {
                unlisted.incrementAndGet();
            }
        }
        open.decrementAndGet();
    }

    boolean isOpen() {
        return open.get() > 0 && System.nanoTime() - end < 0;
    }

    Map<Long, Greeting> answers() {
        return Map.copyOf(answers);
    }

    /** The highest commit index that a node remembers of a peer; -1 if none does, or if this round was for another peer. */
    long reportedCommit(Identity peer) {
        return answers.values().stream()
                .filter(answer -> peer.equals(asker)
                        && peer.cluster().equals(answer.identity().cluster()))
                .mapToLong(answer -> answer.committed().orElse(-1))
                .max()
                .orElse(-1);
    }

    /** Whether all others say that they do not list this node. */
    boolean isListedNowhere() {
        return answers.isEmpty() && unlisted.get() > 0 && unlisted.get() == missing.size();
    }

    /** Why nodes are missing, by node. */
    String missing() {
        return missing.entrySet().stream()
                .map(each -> "node " + each.getKey() + " " + each.getValue())
                .collect(Collectors.joining("; "));
    }
}
