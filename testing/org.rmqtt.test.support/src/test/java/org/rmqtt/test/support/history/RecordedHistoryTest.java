package org.rmqtt.test.support.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.test.support.history.ClientHistory.Persistence;
import org.rmqtt.test.support.history.HistoryRecorder.ConnectionRecorder;

/** Bad histories, recorded as a test with processes does. The publisher is on node 1, and the subscriber starts on node 2. */
class RecordedHistoryTest {
    private long now;
    private final HistoryRecorder recorder = new HistoryRecorder(() -> ++now);
    private final InjectedFaults faults = new InjectedFaults();
    private final ConnectionRecorder publisher = connect("pub", 1, Persistence.CLEAN, false);

    private ConnectionRecorder connect(String id, int node, Persistence persistence, boolean sessionPresent) {
        ConnectionRecorder connection = recorder.connecting(id, node, persistence);
        connection.accepted(sessionPresent);
        return connection;
    }

    private ConnectionRecorder subscribe(Persistence persistence) {
        ConnectionRecorder subscriber = connect("sub", 2, persistence, false);
        subscriber.subscribed("t"::equals, 2);
        return subscriber;
    }

    private ConnectionRecorder resume() {
        return connect("sub", 3, Persistence.DURABLE, true);
    }

    private void publish(String... texts) {
        for (String text : texts) {
            publisher.publishing("t", text, 1).run();
        }
    }

    private void kill(int node) {
        now++;
        faults.killed(node, now, now);
    }

    private void impair(int node) {
        now++;
        faults.impaired(node, now, now);
    }

    private List<String> findings() {
        HistoryChecker checker = new HistoryChecker(recorder.snapshot(), faults);
        return Stream.concat(checker.pending(), checker.violations())
                .map(finding -> finding.substring(0, finding.indexOf(':')))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void noFaultExcusesALossAtFailover(int killed) {
        ConnectionRecorder subscriber = subscribe(Persistence.DURABLE);
        publish("before");
        impair(2);
        publish("during");
        kill(killed);
        subscriber.ended();
        publish("after");
        ConnectionRecorder resumed = resume();
        assertThat(findings()).containsExactly("lost", "lost", "lost");

        List.of("before", "during", "after").forEach(text -> resumed.received("t", text, 1));
        assertThat(findings()).isEmpty();
    }

    @Test
    void onlyAcknowledgedMessagesThatMatchASubscriptionAreDue() {
        publish("early");
        subscribe(Persistence.DURABLE);
        publisher.publishing("other", "elsewhere", 1).run();
        Runnable acknowledgement = publisher.publishing("t", "due", 1);
        assertThat(findings()).isEmpty();

        acknowledgement.run();
        assertThat(findings()).containsExactly("lost");
    }

    @Test
    void aSubscriptionDuringAFaultIsInForceOnceTheClusterHasSettled() {
        impair(1);
        subscribe(Persistence.DURABLE);
        publish("unsettled");
        assertThat(findings()).isEmpty();

        now = faults.settledAfter(now);
        publish("settled");
        assertThat(findings()).containsExactly("lost");
    }

    @Test
    void aCleanSessionMayLoseOnlyWhatAKilledNodeHadBuffered() {
        subscribe(Persistence.CLEAN);
        publish("confirmed");
        impair(2);
        publish("buffered");
        kill(3);
        assertThat(findings()).containsExactly("lost by clean session", "lost by clean session");

        kill(1);
        assertThat(findings()).containsExactly("lost by clean session");
    }

    @Test
    void aCleanSessionThatHasEndedMayLackItsLastMessagesButHasNoGap() {
        ConnectionRecorder subscriber = subscribe(Persistence.CLEAN);
        publish("gap", "received", "last");
        subscriber.received("t", "received", 1);
        kill(2);
        subscriber.ended();

        assertThat(findings()).containsExactly("lost by clean session");
    }

    @Test
    void findsALostSession() {
        subscribe(Persistence.DURABLE).ended();
        kill(2);
        connect("sub", 3, Persistence.DURABLE, false);

        assertThat(findings()).containsExactly("lost session");
    }

    @Test
    void findsReorderingAcrossAFailover() {
        ConnectionRecorder subscriber = subscribe(Persistence.DURABLE);
        publish("a", "b");
        subscriber.received("t", "b", 1);
        kill(2);
        subscriber.ended();
        resume().received("t", "a", 1);

        assertThat(findings()).containsExactly("order");
    }

    @ParameterizedTest
    @EnumSource
    void onlyQos1MayBeRepeatedOnAConnection(Persistence persistence) {
        ConnectionRecorder subscriber = subscribe(persistence);
        publish("a", "b");
        publisher.publishing("t", "once", 2).run();
        List.of("a", "b", "a").forEach(text -> subscriber.received("t", text, 1));
        subscriber.received("t", "once", 2);
        assertThat(findings()).isEmpty();

        subscriber.received("t", "once", 2);
        kill(2);
        assertThat(findings()).containsExactly("duplicate");
    }

    @Test
    void findsAConnectionThatOutlivesItsTakeover() {
        ConnectionRecorder replaced = subscribe(Persistence.DURABLE);
        impair(1);
        resume();
        publish("a");
        replaced.received("t", "a", 1);
        assertThat(findings()).containsExactly("two connections", "stale connection");

        faults.impaired(2, 0, now);
        replaced.ended();
        assertThat(findings()).isEmpty();
    }
}
