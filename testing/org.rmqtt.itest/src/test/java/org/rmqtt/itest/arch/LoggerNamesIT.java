package org.rmqtt.itest.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;

/** Users configure log levels by logger name, so a class that is moved or split keeps the name of the previous release. */
class LoggerNamesIT {
    @ParameterizedTest
    @CsvSource({
        "broker.StateMeter, memory.StateBudget",
        "cluster.peer.Detours, peer.Detours",
        "cluster.peer.FrameInbox, peer.FrameInbox",
        "cluster.peer.ItemIntake, peer.ItemIntake",
        "cluster.peer.PeerHub, peer.PeerHub",
        "cluster.peer.RetainedCopies, peer.RetainedCopies",
        "cluster.replication.Backfill, replication.Backfill",
        "cluster.replication.SessionRebalancer, replication.SessionRebalancer",
        "journal.StorageIdentity, replication.StorageIdentity",
        "limits.memory.MemoryNotices, memory.MemoryBudget",
        "limits.throttle.ThrottleLog, throttle.ThrottleLog",
        "node.Operations, cluster.Cluster",
        "node.StandaloneLog, cluster.LogExchange",
        "cluster.StateSwitch, cluster.Cluster",
        "cluster.FailureDetector, cluster.Heartbeat"
    })
    void aMovedClassLogsUnderItsReleasedName(String type, String name) throws ReflectiveOperationException {
        Field log = Class.forName("org.rmqtt.core." + type).getDeclaredField("LOG");
        log.setAccessible(true);

        assertThat(((Logger) log.get(null)).getName()).isEqualTo("org.rmqtt.core." + name);
    }
}
