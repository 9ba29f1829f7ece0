package org.rmqtt.queue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.rmqtt.api.lease.QueueConsumer.Outcome;
import org.rmqtt.api.mqtt.Message;

/** One end of the ordered stream between a dispatcher and an agent. Nothing is retransmitted: a gap or a long silence ends the link. */
final class Link {
    static final Duration TIMEOUT = Duration.ofSeconds(6);

    private static final Duration HEARTBEAT = Duration.ofSeconds(1);
    private static final int MAX_FRAME_BYTES = 256 * 1024;
    private static final int MAX_FRAME_ENTRIES = 1024;

    /** What the links of one queue on one node share. */
    record Context(String queue, Ticks ticks, BiConsumer<Long, Frame> sender) {
        void close(long node, long link, boolean isForAgent) {
            sender.accept(node, new Frame(queue, isForAgent, link, Frame.CLOSE, List.of(), List.of()));
        }
    }

    private final Context context;
    private final long node;
    private final long id;
    private final boolean leadsToAgent;
    private List<Frame.Entry> entries = new ArrayList<>();
    private List<Message> messages = new ArrayList<>();
    private long bytes;
    private long sent;
    private long received;
    private long heartbeatAt;
    private long timeoutAt;
    private boolean isOpen = true;

    Link(Context context, long node, long id, boolean leadsToAgent) {
        this.context = context;
        this.node = node;
        this.id = id;
        this.leadsToAgent = leadsToAgent;
        this.timeoutAt = context.ticks.after(TIMEOUT);
    }

    long node() {
        return node;
    }

    long id() {
        return id;
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Whether a frame of this link is the next one. */
    boolean accept(Frame frame) {
        timeoutAt = context.ticks.after(TIMEOUT);
        return frame.sequence() == received++;
    }

    boolean hasAnswered() {
        return received > 0;
    }

    boolean hasTimedOut() {
        return context.ticks.now() >= timeoutAt;
    }

    void add(Frame.Op op, long subject, int first, int second) {
        if (isOpen) {
            entries.add(new Frame.Entry(op, subject, first, second));
            if (entries.size() >= MAX_FRAME_ENTRIES || bytes >= MAX_FRAME_BYTES) {
                flush();
            }
        }
    }

    void deliver(long delivery, int consumer, int count, Message message) {
        messages.add(message);
        bytes += message.topic().length() + message.payload().length;
        add(Frame.Op.DELIVER, delivery, consumer, count);
    }

    void end(long delivery, Outcome outcome) {
        boolean isForbidden = outcome == Outcome.FORBIDDEN;
        add(
                Frame.Op.END,
                delivery,
                Frame.OUTCOMES.indexOf(isForbidden ? Outcome.UNDELIVERABLE : outcome),
                isForbidden ? Frame.FORBIDDEN : 0);
    }

    void disconnected(long delivery, int detail) {
        add(Frame.Op.END, delivery, Frame.OUTCOMES.indexOf(Outcome.DISCONNECTED), detail);
    }

    void flush() {
        if (!entries.isEmpty()) {
            send(sent++);
        }
    }

    /** Sends a heartbeat if one is due. A dispatcher repeats its first frame until the agent answers. */
    void tick() {
        if (leadsToAgent && received == 0) {
            if (sent == 0 || context.ticks.now() % 3 == 0) {
                sent = 1;
                send(0);
            }
        } else if (context.ticks.now() >= heartbeatAt) {
            send(sent++);
        }
    }

    private void send(long sequence) {
        Frame frame = new Frame(context.queue, leadsToAgent, id, sequence, entries, messages);
        entries = new ArrayList<>();
        messages = new ArrayList<>();
        bytes = 0;
        heartbeatAt = context.ticks.after(HEARTBEAT);
        context.sender.accept(node, frame);
    }

    void close() {
        flush();
        isOpen = false;
        context.close(node, id, leadsToAgent);
    }
}
