package org.rmqtt.cluster.raft.server;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * What has been sent and has no outcome yet, in its order. Thread-safe.
 *
 * <p>The next commands of this node wait while too many have no place in the log yet, or {@value #IN_TURN} times as many no
 * outcome. So they gather, and go together while an entry is on its way to the disks of others.
 */
final class UnderWay {
    private static final int IN_TURN = 3;

    /** What was sent together. It stays here until its outcome is known, or it goes again. */
    static final class Sent {
        final List<Waiting> batch;
        final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        final long since = System.nanoTime();
        final int own;
        private boolean hasPlace;
        private boolean cameBack;

        Sent(List<Waiting> batch) {
            this.batch = batch;
            own = batch.stream().mapToInt(Waiting::own).sum();
        }
    }

    private final Deque<Sent> sent = new ArrayDeque<>();
    private int cameBack;
    private int own;
    private int ownWithoutPlace;
    private boolean closed;

    /** Waits a moment for something that is known here to change; says whether a condition holds then. */
    synchronized boolean await(BooleanSupplier condition, long millis) throws InterruptedException {
        if (!condition.getAsBoolean()) {
            wait(millis);
        }
        return condition.getAsBoolean();
    }

    /** Whether the next commands of this node may go. */
    synchronized boolean hasRoom(int workers) {
        return ownWithoutPlace < workers && own < IN_TURN * workers;
    }

    /**
     * Whether all commands of this node are in the leader's log, so that the next ones cannot overtake them. That the leader
     * has answered is not enough: the answer may be a refusal that is not noted here yet.
     */
    synchronized boolean allHavePlaces() {
        return ownWithoutPlace == 0 && cameBack == 0;
    }

    /** How many entries there are. */
    synchronized int entries() {
        return sent.size();
    }

    /** How many commands of this node there are. */
    synchronized int own() {
        return own;
    }

    synchronized boolean hasComeBack() {
        return cameBack > 0;
    }

    synchronized void add(Sent entry) {
        sent.add(entry);
        own += entry.own;
        ownWithoutPlace += entry.own;
    }

    /** It is in the log of the leader; its outcome may be known already. */
    synchronized void placed(Sent entry) {
        countPlaced(entry);
        notifyAll();
    }

    private void countPlaced(Sent entry) {
        if (!entry.hasPlace) {
            entry.hasPlace = true;
            ownWithoutPlace -= entry.own;
        }
    }

    /** Its outcome is known. */
    synchronized void end(Sent entry) {
        sent.remove(entry);
        leave(entry);
    }

    /** It is to go again, which is refused when this is closed. */
    synchronized boolean comeBack(Sent entry) {
        if (closed) {
            return false;
        }
        entry.cameBack = true;
        cameBack++;
        leave(entry);
        return true;
    }

    private void leave(Sent entry) {
        own -= entry.own;
        countPlaced(entry);
        notifyAll();
    }

    /** Those of a kind whose outcome is open. */
    synchronized List<Sent> open(Predicate<Sent> kind) {
        return sent.stream()
                .filter(entry -> !entry.cameBack && kind.test(entry))
                .toList();
    }

    /** Takes out what is to go again, in its order, as soon as nothing else is here. */
    synchronized List<Waiting> takeBack() {
        if (cameBack < sent.size()) {
            return List.of();
        }
        List<Waiting> back =
                sent.stream().flatMap(entry -> entry.batch.stream()).toList();
        sent.clear();
        cameBack = 0;
        return back;
    }

    /** Nothing comes back from now on; takes out what is open. */
    synchronized List<Sent> close() {
        closed = true;
        List<Sent> open = open(entry -> true);
        sent.removeAll(open);
        return open;
    }
}
