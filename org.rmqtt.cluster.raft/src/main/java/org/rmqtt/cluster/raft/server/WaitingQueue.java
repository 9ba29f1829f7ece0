package org.rmqtt.cluster.raft.server;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * What waits to be sent, in the order in which it came: the commands of this node, and apart from them the batches of others,
 * so that neither wait behind the other. Thread-safe.
 */
final class WaitingQueue {
    private final Deque<Waiting> own = new ArrayDeque<>();
    private final Deque<Waiting> proposals = new ArrayDeque<>();
    private int commands;
    private int fullBatch;
    private boolean othersFirst;

    /** Adds to the end unless there would be more than so many commands then. */
    synchronized boolean offer(Waiting waiting, int most) {
        if (commands + waiting.commands() > most) {
            return false;
        }
        if (own.isEmpty() || waiting.isProposal() || commands + 1 == fullBatch) {
            notifyAll();
        }
        queueOf(waiting).addLast(waiting);
        commands += waiting.commands();
        return true;
    }

    private Deque<Waiting> queueOf(Waiting waiting) {
        return waiting.isProposal() ? proposals : own;
    }

    /** Waits a moment for something; says whether there is something. */
    synchronized boolean await(long millis) throws InterruptedException {
        if (commands == 0) {
            wait(millis);
        }
        return commands > 0;
    }

    /** Waits until a batch is full or has a proposal, at most for the given time; returns whether it is so. */
    synchronized boolean awaitBatch(int full, long nanos) throws InterruptedException {
        fullBatch = full;
        if (commands < full && proposals.isEmpty()) {
            TimeUnit.NANOSECONDS.timedWait(this, nanos);
        }
        return commands >= full || !proposals.isEmpty();
    }

    /**
     * Waits for a proposal, or for the first command of this node.
     *
     * @param delay gives the longest time to wait for the {@link #commandsByNode}
     * @return false if that is 0
     */
    synchronized boolean awaitOtherNode(ToLongFunction<Map<Long, Integer>> delay) throws InterruptedException {
        long nanos = delay.applyAsLong(commandsByNode());
        TimeUnit.NANOSECONDS.timedWait(this, nanos);
        return nanos > 0;
    }

    /** The number of queued commands of each node that has any. */
    synchronized Map<Long, Integer> commandsByNode() {
        Map<Long, Integer> byNode = new HashMap<>();
        if (!own.isEmpty()) {
            byNode.put(Waiting.OWN, own.size());
        }
        proposals.forEach(proposal -> byNode.merge(proposal.node(), proposal.commands(), Integer::sum));
        return byNode;
    }

    synchronized int ownCommands() {
        return own.size();
    }

    /** How long the oldest command of this node has been queued; 0 if there is none. */
    synchronized long ageNanos(long nowNanos) {
        return own.isEmpty() ? 0 : nowNanos - own.peek().since();
    }

    /**
     * Takes what goes into one entry. The batches of others and the commands of this node are the first in turn, so that
     * neither waits for long when there are too many bytes for one entry.
     *
     * @param most of this node
     * @param bytes for so many bytes, but for one command or batch that has more
     */
    synchronized List<Waiting> take(int most, int bytes) {
        List<Waiting> taken = new ArrayList<>();
        int left = bytes;
        othersFirst = !othersFirst;
        if (othersFirst) {
            left -= take(proposals, Integer.MAX_VALUE, left, taken);
        }
        left -= take(own, most, left, taken);
        take(proposals, Integer.MAX_VALUE, left, taken);
        return taken;
    }

    /** Moves the first ones of a queue, and says how many bytes they have. */
    private int take(Deque<Waiting> queue, int most, int bytes, List<Waiting> taken) {
        int size = 0;
        for (int i = 0; i < most && !queue.isEmpty(); i++) {
            int next = queue.peek().part().size();
            if (size + next > bytes && !taken.isEmpty()) {
                break;
            }
            size += next;
            taken.add(remove(queue));
        }
        return size;
    }

    /** Makes what was taken the first again, whatever has come since. */
    synchronized void putBack(List<Waiting> taken) {
        for (int i = taken.size() - 1; i >= 0; i--) {
            commands += taken.get(i).commands();
            queueOf(taken.get(i)).addFirst(taken.get(i));
        }
    }

    /** Takes those that some rule refuses: of the batches of others any, of the commands of this node the first ones. */
    synchronized List<Waiting> takeRefused(Predicate<Waiting> isRefused) {
        List<Waiting> taken = new ArrayList<>();
        for (int i = proposals.size(); i > 0; i--) {
            Waiting next = proposals.poll();
            if (isRefused.test(next)) {
                commands -= next.commands();
                taken.add(next);
            } else {
                proposals.addLast(next);
            }
        }
        while (!own.isEmpty() && isRefused.test(own.peek())) {
            taken.add(remove(own));
        }
        return taken;
    }

    private Waiting remove(Deque<Waiting> queue) {
        Waiting first = queue.remove();
        commands -= first.commands();
        return first;
    }

    synchronized int commands() {
        return commands;
    }
}
