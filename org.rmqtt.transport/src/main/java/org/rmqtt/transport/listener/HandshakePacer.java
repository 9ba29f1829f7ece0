package org.rmqtt.transport.listener;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import org.rmqtt.api.overload.FairQueue;
import org.rmqtt.api.security.Network;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.api.throttle.ThrottleReporter;

/**
 * Limits the steps of TLS and QUIC handshakes that a listener runs per loop turn, because one step can take milliseconds. Addresses take
 * turns. Confined to one loop.
 */
final class HandshakePacer {
    static final int STEPS_PER_TURN = 4;

    /** From this backlog on, the newest handshakes go first: the oldest would time out before they complete. */
    static final int LONG_BACKLOG = 1024;

    /** An address with this many queued steps is reported. */
    private static final int REPORTED_BACKLOG = 16;

    private static final int MAX_STEPS = 8192;
    private static final long MAX_BYTES = 16 << 20;

    private final FairQueue<Step> queue = new FairQueue<>(MAX_STEPS, MAX_BYTES, Step::drop);
    private final Executor nextTurn;
    private final IntPredicate isBusy;
    private final ThrottleReporter throttled;
    private int stepsLeft = STEPS_PER_TURN;
    private boolean isScheduled;

    /** Input of a handshake that waits to be processed. */
    interface Step {
        void run();

        /** The queue is full. */
        void drop();
    }

    HandshakePacer(Executor nextTurn, IntPredicate isBusy, ThrottleReporter throttled) {
        this.nextTurn = nextTurn;
        this.isBusy = isBusy;
        this.throttled = throttled;
    }

    /** Whether the caller may run a step now. If not, it calls {@link #enqueue}. */
    boolean tryStep() {
        if (stepsLeft == 0 || !queue.isEmpty()) {
            return false;
        }
        stepsLeft--;
        schedule();
        return true;
    }

    /** Queues a step. The handshakes in progress of an address share half of its turns, so that new ones cannot starve them. */
    FairQueue.Ticket enqueue(InetSocketAddress client, boolean isInProgress, int bytes, Step step) {
        InetAddress address = client.getAddress();
        Network host = Network.ofHost(address);
        if (queue.size(List.of(host)) >= REPORTED_BACKLOG) {
            throttled.report(null, null, address, ThrottleReason.HANDSHAKES);
        }
        schedule();
        return queue.offer(List.of(host, isInProgress, client.getPort()), step, bytes);
    }

    private void schedule() {
        if (!isScheduled) {
            isScheduled = true;
            nextTurn.execute(this::onTurn);
        }
    }

    private void onTurn() {
        isScheduled = false;
        stepsLeft = isBusy.test(queue.size()) ? 1 : STEPS_PER_TURN;
        while (stepsLeft > 0) {
            Step step = queue.size() >= LONG_BACKLOG ? queue.pollNewest() : queue.poll();
            if (step == null) {
                return;
            }
            stepsLeft--;
            schedule();
            step.run();
        }
    }
}
