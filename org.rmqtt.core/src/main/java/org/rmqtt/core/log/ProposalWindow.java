package org.rmqtt.core.log;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.overload.FairQueue;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.core.limits.budget.WorkAccount;
import org.rmqtt.state.CommandCost;

/**
 * Bounds the {@link CommandCost} of the clients' commands that this node has proposed and not yet applied, which keeps the log's own
 * FIFO queues short. While the window is full, addresses, users and client ids take turns. Thread-safe.
 */
public final class ProposalWindow {
    /** 2,048 small commands, which is more than the Raft log has in flight by default. */
    public static final int CAPACITY = 2048 * CommandCost.BASE;

    private final int capacity;

    /** A connection waits for at most one permit, so the connection limits bound this queue. */
    private final FairQueue<Permit> waiting = new FairQueue<>(Integer.MAX_VALUE, Long.MAX_VALUE, dropped -> {});

    private long inFlight;

    /** The right to propose one command. */
    public final class Permit {
        private final int cost;
        private Runnable onGranted = () -> {};
        private FairQueue.@Nullable Ticket ticket;
        private boolean isGranted;

        private Permit(long estimate) {
            // one huge command leaves room for others
            cost = (int) Math.max(1, Math.min(estimate, capacity / 4));
        }

        /** Returns true if the permit is granted at once. Otherwise {@code later} runs on any thread when it is. */
        public boolean acquire(ClientInfo client, Runnable later) {
            synchronized (ProposalWindow.this) {
                if (inFlight < capacity || client.connection().isInner()) {
                    grant();
                    return true;
                }
                onGranted = later;
                ticket = waiting.offer(WorkAccount.sourceOf(client), this, 0, Math.max(1, cost / CommandCost.BASE));
                return false;
            }
        }

        private void grant() {
            isGranted = true;
            inFlight += cost;
        }

        /** Returns the permit, or stops waiting for it. Further calls have no effect. */
        public void release() {
            List<Permit> granted;
            synchronized (ProposalWindow.this) {
                if (isGranted) {
                    isGranted = false;
                    inFlight -= cost;
                } else if (ticket != null) {
                    ticket.cancel();
                }
                granted = waiting.isEmpty() ? List.of() : grantWaiting();
            }
            granted.forEach(each -> each.onGranted.run());
        }
    }

    /** An empty window. */
    public ProposalWindow(int capacity) {
        this.capacity = capacity;
    }

    /** A permit that has yet to be acquired. */
    public Permit permit(long cost) {
        return new Permit(cost);
    }

    private List<Permit> grantWaiting() {
        List<Permit> granted = new ArrayList<>(1);
        while (inFlight < capacity && !waiting.isEmpty()) {
            Permit next = Objects.requireNonNull(waiting.poll());
            next.grant();
            granted.add(next);
        }
        return granted;
    }
}
