package org.rmqtt.cluster.raft;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.List;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.rmqtt.cluster.raft.formation.Identity;
import org.slf4j.LoggerFactory;

/** Fails the Raft requests between one node and all others in this JVM, through Ratis' fault injection points. */
final class Partition implements AutoCloseable {
    private static final List<String> REQUESTS =
            List.of("requestVote", "appendEntries", "installSnapshot", "startLeaderElection");

    private final Logger ratis = (Logger) LoggerFactory.getLogger("org.apache.ratis");
    private volatile long isolated;

    Partition() {
        // Ratis logs a stack trace for each failed request
        ratis.setLevel(Level.OFF);
        REQUESTS.forEach(request ->
                CodeInjectionForTesting.put("RaftServerImpl." + request, (receiver, sender, arguments) -> {
                    if (isIsolated(receiver) || isIsolated(sender)) {
                        throw new IllegalStateException("simulated partition");
                    }
                    return false;
                }));
    }

    private boolean isIsolated(Object peer) {
        return Identity.nodeOf(peer.toString()) == isolated;
    }

    void isolate(long node) {
        isolated = node;
    }

    void heal() {
        isolated = 0;
    }

    @Override
    public void close() {
        REQUESTS.forEach(request -> CodeInjectionForTesting.remove("RaftServerImpl." + request));
        ratis.setLevel(null);
    }
}
