package org.rmqtt.cluster.raft.component;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.cluster.raft.formation.Greeting;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.cluster.raft.server.Replica;
import org.rmqtt.cluster.raft.settings.RaftSettings;

/**
 * Asks the other nodes before the Raft server starts whether it may. That of a release that does not know the level of its
 * cluster must not: it could vote and store, but not apply. Nor must that of a disk that was removed: the leader would end it
 * again and again. One that answers too late is not waited for: then the state refuses when it meets what it does not
 * know, and the question of removal is repeated until a leader is known.
 *
 * <p>Nor may this release join nodes that serve below its lowest level, because it would raise the level under them. Confined to the thread
 * of {@link ClusterNode}.
 */
final class StartGate {
    private static final long ROUND = 1_000_000_000L;

    /** Only another node can reveal a log that was restored from a snapshot, and a busy machine may not answer within a round. */
    private static final long FIRST_ANSWER = 10 * ROUND;

    private final LongSupplier nanoTime;
    private long startNanos;
    private long roundNanos;
    private Greetings round;
    private boolean expelled;
    private boolean isUnconfirmed;
    private Greetings lastRound;
    private Greetings levelRound;
    private long levelRoundNanos;

    StartGate() {
        this(System::nanoTime);
    }

    StartGate(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** The highest commit index that the other nodes remembered of a peer when they were last asked, or -1. */
    long reportedCommit(Identity own) {
        return lastRound == null ? -1 : lastRound.reportedCommit(own);
    }

    /** The server that ran last was none of a member: others may not even talk to this node any more. */
    void expelled() {
        expelled = true;
    }

    /**
     * The place of this disk in its cluster once the others have had the time to say; asked again and again until then.
     *
     * @throws IOException if the server must not start
     */
    Optional<Standing> standing(Identity own, RaftSettings settings, PeerNetwork network, Replica replica)
            throws IOException {
        levelRound = null;
        Greetings finished = poll(own, settings, network);
        if (finished == null) {
            return Optional.empty();
        }
        Collection<Greeting> answers = finished.answers().values();
        boolean listedNowhere = finished.isListedNowhere();
        for (Greeting answer : answers) {
            if (own.cluster().equals(answer.identity().cluster()) && answer.level() > replica.highestLevel()) {
                throw new IOException(
                        "node " + answer.identity().nodeId() + " reports that the cluster is at state level "
                                + answer.level() + ", but this release supports level " + replica.highestLevel()
                                + " at most; upgrade this node");
            }
            // a node that has not replayed its log yet reports too low a level, but is no leader
            boolean isLeader = !answer.members().isEmpty();
            if (isBelowLowestLevel(own, answer, replica) && (isLeader || answer.level() <= replica.level())) {
                throw levelTooLow(answer, replica);
            }
        }
        lastRound = finished;
        Standing standing =
                own.isFounder() && settings.discovery() == null ? Standing.of(own, answers) : Standing.MEMBER;
        if (standing == Standing.UNKNOWN && (expelled || listedNowhere)) {
            return Optional.of(Standing.REMOVED);
        }
        expelled = standing == Standing.REMOVED;
        isUnconfirmed = standing == Standing.UNKNOWN;
        return Optional.of(standing);
    }

    /**
     * Whether a node that has caught up may use the log. If the state is below the lowest level, the core is going to raise it. A quorum
     * must then have answered, and no node may serve at the state's level. One that reports a higher level is about to raise it too, as when
     * the previous release and this one found a cluster together.
     *
     * @param voters the node ids of the voting members
     * @throws IOException if the server must stop
     */
    boolean mayUseLog(Identity own, RaftSettings settings, PeerNetwork network, Replica replica, List<Long> voters)
            throws IOException {
        if (replica.level() >= replica.lowestLevel()) {
            return true;
        }
        if (levelRound == null) {
            levelRoundNanos = nanoTime.getAsLong();
            levelRound = Greetings.ask(own, settings, network, FIRST_ANSWER);
        }
        boolean isOpen = levelRound.isOpen();
        Map<Long, Greeting> answers = levelRound.answers();
        for (Greeting answer : answers.values()) {
            if (isBelowLowestLevel(own, answer, replica) && answer.level() <= replica.level()) {
                throw levelTooLow(answer, replica);
            }
        }
        long answered = voters.stream()
                .filter(node -> node == own.nodeId() || answers.containsKey(node))
                .count();
        boolean hasQuorum = answered > voters.size() / 2;
        if (isOpen && (!hasQuorum || nanoTime.getAsLong() - levelRoundNanos < ROUND)) {
            return false;
        }
        levelRound = null;
        return hasQuorum;
    }

    /** A node of this release never reports such a level. No answer counts once this node's own state has the lowest level. */
    private static boolean isBelowLowestLevel(Identity own, Greeting answer, Replica replica) {
        return own.cluster().equals(answer.identity().cluster())
                && Math.max(answer.level(), replica.level()) < replica.lowestLevel();
    }

    private static IOException levelTooLow(Greeting answer, Replica replica) {
        return new IOException("node " + answer.identity().nodeId() + " runs an older release at state level "
                + answer.level() + ", and a rolling update needs level " + replica.lowestLevel()
                + ". Stop all nodes, upgrade them, and start them again; their data is migrated. Or run the previous"
                + " release on all nodes, including this one, and run rmqttd cluster finalize before you upgrade");
    }

    /** Whether a server that started without an answer has turned out to be removed. Asks until the node knows a leader. */
    boolean isRemovedAfterAll(Identity own, RaftSettings settings, PeerNetwork network, boolean knowsLeader) {
        if (knowsLeader || !isUnconfirmed) {
            isUnconfirmed = false;
            round = null;
            return false;
        }
        Greetings finished = poll(own, settings, network);
        if (finished == null) {
            return false;
        }
        Standing standing = finished.isListedNowhere()
                ? Standing.REMOVED
                : Standing.of(own, finished.answers().values());
        isUnconfirmed = standing == Standing.UNKNOWN;
        return standing == Standing.REMOVED || standing == Standing.WELCOME;
    }

    /** Starts a round unless one is open; returns it once it has finished, and null until then. */
    private Greetings poll(Identity own, RaftSettings settings, PeerNetwork network) {
        long now = nanoTime.getAsLong();
        if (round == null) {
            startNanos = now;
            ask(own, settings, network);
        }
        boolean isLate = now - roundNanos >= ROUND;
        boolean awaitsWitness = round.reportedCommit(own) < 0 && now - startNanos < FIRST_ANSWER;
        if (round.isOpen() && (!isLate || awaitsWitness)) {
            return null;
        }
        if (isLate && awaitsWitness && round.answers().isEmpty() && !round.isListedNowhere()) {
            // the connections have timed out, whereas a node that is not running refuses them at once
            ask(own, settings, network);
            return null;
        }
        Greetings finished = round;
        round = null;
        return finished;
    }

    private void ask(Identity own, RaftSettings settings, PeerNetwork network) {
        roundNanos = nanoTime.getAsLong();
        round = Greetings.ask(own, settings, network, FIRST_ANSWER);
    }
}
