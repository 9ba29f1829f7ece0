package org.rmqtt.core.delivery;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.journal.PendingMessage;
import org.rmqtt.core.limits.budget.HandoffWindow;
import org.rmqtt.core.limits.budget.Steps;
import org.rmqtt.core.limits.memory.Holder;

/**
 * What one loop has for the sessions of another: gathered during a turn and handed over in one task at its end. The
 * gathering side is confined to the source loop.
 */
final class Outbox {
    /** From this many messages under way the source is congested and stops reading publishers. */
    static final int HIGH_WATER = 16_384;

    /** So many bytes of payloads may be under way, however many other loops have under way. */
    static final long FREE_BYTES = 256 * 1024;

    private static final int FIRST_SIZE = 16;

    private final LoopDelivery source;
    private final LoopDelivery target;
    private final HandoffWindow window;
    private final AtomicInteger underWay = new AtomicInteger();
    private final AtomicLong bytesUnderWay = new AtomicLong();

    private Message[] messages = new Message[FIRST_SIZE];
    private Object[] destinations = new Object[FIRST_SIZE];
    private long[] indexes = new long[FIRST_SIZE];

    /** Made for the first message that sessions of the target keep over a restart. */
    private PendingMessage[] kept;

    private int size;
    private long bytes;

    Outbox(LoopDelivery source, LoopDelivery target) {
        this.source = source;
        this.target = target;
        this.window = new HandoffWindow(target.env(), target.loop(), target.budget());
    }

    /**
     * Adds a message for all subscribers of a {@link Match} on the target loop, or for one local subscription; or, without
     * a message, something to run there after all that was added before.
     *
     * @param itsKept told when the message is with the target's sessions; null if none of them keeps messages
     */
    void add(Message message, Object destination, long index, PendingMessage itsKept) {
        if (size == 0) {
            source.loop().execute(this::handOver);
        } else if (size == messages.length) {
            messages = Arrays.copyOf(messages, size * 2);
            destinations = Arrays.copyOf(destinations, size * 2);
            indexes = Arrays.copyOf(indexes, size * 2);
            kept = kept == null ? null : Arrays.copyOf(kept, size * 2);
        }
        if (itsKept != null) {
            kept = kept == null ? new PendingMessage[messages.length] : kept;
            kept[size] = itsKept;
        }
        messages[size] = message;
        destinations[size] = destination;
        indexes[size] = index;
        size++;
        bytes += message == null ? 0 : message.payload().length;
    }

    /** Records what the last message costs the target. */
    void addSteps(long steps) {
        window.add(Steps.PACKET + steps);
    }

    /** Whether the target has enough work from this source for its next turn. */
    boolean isBehind() {
        return window.isFull();
    }

    LoopDelivery target() {
        return target;
    }

    boolean isCongested() {
        return size + underWay.get() >= HIGH_WATER
                || bytes + bytesUnderWay.get() >= FREE_BYTES
                        && source.memory().budget().isCrowded(Holder.HANDOVER);
    }

    private void handOver() {
        Batch batch = new Batch(this, messages, destinations, indexes, kept, size, bytes, window.addedSteps());
        underWay.addAndGet(size);
        bytesUnderWay.addAndGet(bytes);
        source.memory().handover().add(bytes);
        messages = new Message[FIRST_SIZE];
        destinations = new Object[FIRST_SIZE];
        indexes = new long[FIRST_SIZE];
        kept = null;
        size = 0;
        bytes = 0;
        target.post(batch);
    }

    /** One hand-over; opened on the target loop. */
    record Batch(
            Outbox box,
            Message[] messages,
            Object[] destinations,
            long[] indexes,
            PendingMessage[] kept,
            int size,
            long bytes,
            long addedSteps) {
        void open() {
            box.window.opened(addedSteps);
            try {
                deliverFrom(0);
            } finally {
                box.underWay.addAndGet(-size);
                box.bytesUnderWay.addAndGet(-bytes);
                box.target.memory().handover().add(-bytes);
            }
        }

        /** An exception from one message does not lose those behind it. */
        private void deliverFrom(int first) {
            int i = first;
            try {
                for (; i < size; i++) {
                    box.target.accept(messages[i], destinations[i], indexes[i], kept == null ? null : kept[i]);
                }
            } finally {
                if (i + 1 < size) {
                    deliverFrom(i + 1);
                }
            }
        }
    }
}
