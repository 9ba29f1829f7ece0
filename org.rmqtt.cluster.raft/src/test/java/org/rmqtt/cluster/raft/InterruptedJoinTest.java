package org.rmqtt.cluster.raft;

import static org.rmqtt.test.support.Await.until;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.nio.file.Path;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.test.support.Ports;
import org.slf4j.LoggerFactory;

/** The leader stops while it adds a node. Its successor knows nothing of that node, which therefore has to ask again. */
@Tag("long")
class InterruptedJoinTest {
    private static final String APPEND_ENTRIES = "RaftServerImpl.appendEntries";
    private static final long NEW_NODE = 4;

    private final Logger ratis = (Logger) LoggerFactory.getLogger("org.apache.ratis");

    @TempDir
    Path folder;

    @AfterEach
    void removeFault() {
        CodeInjectionForTesting.remove(APPEND_ENTRIES);
        ratis.setLevel(null);
    }

    @Test
    void aNodeThatHasHeardOnlyFromTheOldLeaderJoins() {
        interruptJoin(
                (receiver, request) -> request.getEntriesCount() > 0,
                joining -> joining.node.status().leaderId() != 0);
    }

    @Test
    void aNodeThatAloneHasTheJointConfigurationJoins() {
        interruptJoin(
                (receiver, request) -> receiver != NEW_NODE && request.getEntriesCount() > 0,
                joining -> joining.node.status().members().size() == 4);
    }

    private void interruptJoin(BiPredicate<Long, AppendEntriesRequestProto> isLost, Predicate<Member> isDue) {
        try (Cluster cluster = new Cluster(folder, 3).startAll().awaitLogs()) {
            cluster.leader().commit("a");
            cluster.awaitEqual(1);
            // Ratis logs a stack trace for each failed request
            ratis.setLevel(Level.OFF);
            long leader = cluster.leader().id;
            CodeInjectionForTesting.put(APPEND_ENTRIES, (receiver, sender, arguments) -> {
                if (Identity.nodeOf(sender.toString()) == leader
                        && isLost.test(
                                Identity.nodeOf(receiver.toString()), (AppendEntriesRequestProto) arguments[1])) {
                    throw new IllegalStateException("simulated loss");
                }
                return false;
            });
            cluster.ports.put(NEW_NODE, new int[] {Ports.free(), Ports.free()});
            cluster.all().forEach(member -> member.update(cluster.keys()));
            Member joining = cluster.start(NEW_NODE);
            until("the join has begun", () -> isDue.test(joining));

            cluster.stop(leader);

            cluster.awaitLogs();
            joining.commit("b");
            cluster.awaitEqual(2);
        }
    }
}
