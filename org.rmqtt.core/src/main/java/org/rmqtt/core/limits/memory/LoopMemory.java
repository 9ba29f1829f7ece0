package org.rmqtt.core.limits.memory;

import org.rmqtt.api.mqtt.Message;

/**
 * What the sessions of one loop hold, and what else the loop has under way. A message is in the heap once, however many
 * sessions hold it, and counts once: they get it one after the other, so it is enough to remember the last one. Each place
 * in a queue counts by itself. Confined to the loop.
 */
public final class LoopMemory {
    /** What a place in a queue or window takes beside the message. */
    static final int PLACE = 56;

    /** From this size on a payload counts once for all loops. */
    private static final int LARGE_PAYLOAD = 8192;

    private final MemoryBudget budget;
    private final LoopTally sessions;
    private final LoopTally handover;
    private final LoopTally lanes;
    private Holding last;

    /** A message with the number of sessions that hold it. */
    public static final class Holding {
        private final Message message;
        private int sessions;

        private Holding(Message message) {
            this.message = message;
        }
    }

    /** The memory of one loop. */
    public LoopMemory(MemoryBudget budget) {
        this.budget = budget;
        this.sessions = new LoopTally(budget, Holder.SESSIONS);
        this.handover = new LoopTally(budget, Holder.HANDOVER);
        this.lanes = new LoopTally(budget, Holder.LANES);
    }

    /** The budget of the node. */
    public MemoryBudget budget() {
        return budget;
    }

    /** What is on its way to other loops; who takes it in counts it back. */
    public LoopTally handover() {
        return handover;
    }

    /** What other nodes have not acknowledged. */
    public LoopTally lanes() {
        return lanes;
    }

    /** What a session holds with a message, whoever else has it. */
    public static int weigh(Message message) {
        return PLACE + Weight.of(message);
    }

    /** A session holds a message until {@link #release}. */
    public Holding hold(Message message) {
        Holding holding = last;
        if (holding == null || holding.message != message) {
            holding = new Holding(message);
            last = holding;
        }
        sessions.add(PLACE);
        if (holding.sessions++ == 0) {
            sessions.add(bytes(message, isLarge(message) && !budget.isFirstHold(message)));
        }
        return holding;
    }

    /** A session does not hold a message any longer; if it does so again at once, it takes part in the same holding. */
    public void release(Holding holding) {
        last = holding;
        sessions.add(-PLACE);
        if (--holding.sessions == 0) {
            Message message = holding.message;
            sessions.add(-bytes(message, isLarge(message) && !budget.isLastRelease(message)));
        }
    }

    /** What sessions know of their messages beside these takes memory, too; a negative number gives it back. */
    public void weigh(int bytes) {
        sessions.add(bytes);
    }

    private static boolean isLarge(Message message) {
        return message.payload().length >= LARGE_PAYLOAD;
    }

    private static int bytes(Message message, boolean isPayloadElsewhere) {
        return Weight.of(message) - (isPayloadElsewhere ? message.payload().length : 0);
    }

    /** Tells the budget everything. */
    void tell() {
        sessions.tell();
        handover.tell();
        lanes.tell();
    }
}
