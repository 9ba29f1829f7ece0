package org.rmqtt.queue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rmqtt.api.lease.Mailbox;
import org.rmqtt.api.lease.QueueConsumer.Outcome;
import org.rmqtt.api.mqtt.Message;

/**
 * What a dispatcher and an agent send each other. Nodes of different releases exchange it, so constants are only appended, and another layout
 * needs another version.
 *
 * @param link chosen by the dispatcher
 * @param sequence counts from 0 in each direction of a link
 * @param messages one for each {@link Op#DELIVER}
 */
record Frame(String queue, boolean isForAgent, long link, long sequence, List<Entry> entries, List<Message> messages) {
    /** The sequence of a frame that closes its link. */
    static final long CLOSE = -1;

    /** An outcome is sent as its index here. */
    static final List<Outcome> OUTCOMES = List.of(
            Outcome.ACKNOWLEDGED,
            Outcome.REJECTED,
            Outcome.DISCONNECTED,
            Outcome.UNDELIVERABLE,
            Outcome.EXPIRED,
            Outcome.UNSENT);

    /** UNDELIVERABLE stands for FORBIDDEN. */
    static final int FORBIDDEN = 1;

    /** DISCONNECTED by the client's DISCONNECT. */
    static final int RETURNED = 2;

    /** DISCONNECTED by the agent, after a timeout that it has not reported. */
    static final int EXPELLED = 3;

    /** The position of the doublings in the id of a delivery, which is opaque to earlier releases. */
    static final int DOUBLINGS_SHIFT = 56;

    private static final byte VERSION = 1;
    private static final int ENTRY_BYTES = 1 + Long.BYTES + 2 * Integer.BYTES;
    private static final List<Op> OPS = List.of(Op.values());

    /** The first one goes to agents, and the others to dispatchers. */
    enum Op {
        /** A delivery, its consumer, and the delivery count. The top byte of its id says how often its timeout is doubled. */
        DELIVER,
        /** A consumer, its window, and 1 if it has subscribed with {@code $share}. */
        JOIN,
        /** A consumer. */
        LEAVE,
        /** A delivery that has timed out, 1 if it had been sent, and 1 if it was not tried. It occupies its consumer's window until it ends. */
        TIMEOUT,
        /** A delivery, its outcome, and a detail that earlier releases may ignore: 0, or a constant such as {@link Frame#FORBIDDEN}. */
        END,
        /** No consumer of the node has a delivery from before this link any more. */
        CLEAR
    }

    record Entry(Op op, long id, int first, int second) {}

    Mailbox.Mail toMail(long node) {
        byte[] name = queue.getBytes(US_ASCII);
        ByteBuffer out = ByteBuffer.allocate(3 + name.length + 2 * Long.BYTES + ENTRY_BYTES * entries.size());
        out.put(VERSION).put((byte) name.length).put(name).put((byte) (isForAgent ? 1 : 0));
        out.putLong(link).putLong(sequence);
        for (Entry entry : entries) {
            out.put((byte) OPS.indexOf(entry.op))
                    .putLong(entry.id)
                    .putInt(entry.first)
                    .putInt(entry.second);
        }
        return new Mailbox.Mail(node, out.array(), messages);
    }

    /** Empty for another version. */
    static Optional<Frame> of(Mailbox.Mail mail) {
        ByteBuffer in = ByteBuffer.wrap(mail.header());
        if (in.get() != VERSION) {
            return Optional.empty();
        }
        byte[] name = new byte[in.get()];
        in.get(name);
        boolean isForAgent = in.get() == 1;
        long link = in.getLong();
        long sequence = in.getLong();
        List<Entry> entries = new ArrayList<>(in.remaining() / ENTRY_BYTES);
        while (in.hasRemaining()) {
            entries.add(new Entry(OPS.get(in.get()), in.getLong(), in.getInt(), in.getInt()));
        }
        return Optional.of(new Frame(new String(name, US_ASCII), isForAgent, link, sequence, entries, mail.messages()));
    }
}
