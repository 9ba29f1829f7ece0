package org.rmqtt.simulator.world;

import static org.rmqtt.simulator.kernel.Scheduler.NEVER;

import org.rmqtt.simulator.world.SimClient.Published;

/** What has happened to a message that a client has sent. Times are simulated milliseconds. */
public final class Publication {
    private final SimClient publisher;
    private final Published message;
    private final int sequence;
    private final int visit;
    private final long sentMillis;
    private long lastReadMillis;
    private long acknowledgedMillis = NEVER;
    private long acknowledgingNode;
    private int transmissions = 1;
    private boolean isRefused;
    private boolean wasRefusable;
    private boolean mayHaveMissedRefusal;

    Publication(SimClient publisher, Published message, long sentMillis) {
        this.publisher = publisher;
        this.message = message;
        this.sequence = publisher.publications().size();
        this.visit = publisher.visits().size() - 1;
        this.sentMillis = sentMillis;
        this.lastReadMillis = sentMillis;
    }

    /** A broker has read it; {@code isRefusable} if its storage was unwritable or a queue was full, and the protocol has reason codes. */
    void onRead(long millis, boolean isRefusable) {
        wasRefusable |= isRefusable;
        lastReadMillis = millis;
    }

    void onRetransmitted() {
        transmissions++;
        mayHaveMissedRefusal |= wasRefusable;
    }

    void onAcknowledged(long node, long millis) {
        acknowledgingNode = node;
        acknowledgedMillis = millis;
    }

    void onRefused() {
        isRefused = true;
    }

    /** The client that has sent it. */
    public SimClient publisher() {
        return publisher;
    }

    /** The message. */
    public Published message() {
        return message;
    }

    /** Its position among the messages of its publisher. */
    public int sequence() {
        return sequence;
    }

    /** The index of the connection on which it was first sent. */
    public int visit() {
        return visit;
    }

    /** When it was first sent. */
    public long sentMillis() {
        return sentMillis;
    }

    /** When a broker last read it from a socket; the time of sending if none has. */
    public long lastReadMillis() {
        return lastReadMillis;
    }

    /** Whether a PUBACK or PUBREC without an error has arrived. */
    public boolean isAcknowledged() {
        return acknowledgedMillis != NEVER;
    }

    /** When that arrived, or {@code NEVER}. */
    public long acknowledgedMillis() {
        return acknowledgedMillis;
    }

    /** The node that has acknowledged it; 0 if none has. */
    public long acknowledgingNode() {
        return acknowledgingNode;
    }

    /** Whether it was sent on more than one connection. */
    public boolean isRetransmitted() {
        return transmissions > 1;
    }

    /** How often it was sent. */
    public int transmissions() {
        return transmissions;
    }

    /** Whether a broker has refused it with a reason code. An earlier transmission may have been delivered all the same. */
    public boolean isRefused() {
        return isRefused;
    }

    /** Whether a broker with unwritable storage or a full queue has read it from a connection that ended before the answer arrived. */
    public boolean mayHaveMissedRefusal() {
        return mayHaveMissedRefusal;
    }
}
