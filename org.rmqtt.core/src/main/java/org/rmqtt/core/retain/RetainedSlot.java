package org.rmqtt.core.retain;

import org.rmqtt.api.broker.SpaceOwner;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.core.limits.space.Owners;

/**
 * A topic's entry in the index of retained messages: all that is needed to match, expire, replicate and find its message without
 * reading it. Holding a slot saves a lookup, and does not pin a payload. Any thread may read; {@link RetainedMessages} writes under
 * its lock.
 */
public final class RetainedSlot {
    static final long NEVER = Long.MAX_VALUE;

    private final String topic;

    /** Null while only the journal has the message, and once the topic has been removed. */
    private volatile Message message;

    private volatile long revision;
    private volatile long number;
    private volatile long createdMillis;
    private volatile long expiresMillis;
    private volatile int weight;
    private volatile byte qos;

    /** A later message for the topic gets a new slot. */
    private volatile boolean isRemoved;

    private volatile String link = "";

    /** The {@link ContentHash} of the message; 0 until a link has compared it. */
    volatile long contentHash;

    /** See {@link org.rmqtt.api.link.RetainedState.Entry#seenWrite}. Persisted with the message. */
    volatile long seenWrite;

    /** The number of the journal record, or 0. */
    long record;

    /** The {@linkplain Owners#hash hashes} of its owners, whose names only the message has. A census reads them without the lock. */
    int clientHash;

    int accountHash;

    boolean isInCacheQueue;

    /** Whether it was recovered so late that its removal may be forgotten by now: other nodes are not told of it. */
    boolean isDoubtful;

    boolean hasVersion;

    /** Persisted with the message, so it may be set without {@link #hasVersion}; 0 for a message of a standalone node. */
    long versionTime;

    long versionNode;

    /** A slot that holds a message. */
    public RetainedSlot(Message message) {
        this.topic = message.topic();
        set(message);
    }

    /** The message is written first, so a reader that finds it never uses the other fields while they change. */
    void set(Message next) {
        Message previous = message;
        if (previous == null || !previous.origin().equals(next.origin())) {
            Owners owners = Owners.of(SpaceOwner.Data.RETAINED, next.origin());
            clientHash = Owners.hash(owners.client());
            accountHash = Owners.hash(owners.account());
            String from = LinkedWrites.linkOf(next.origin());
            // each recovered message has its own string
            link = from.isEmpty() ? "" : from.intern();
        }
        contentHash = 0;
        message = next;
        number = next.number();
        createdMillis = next.createdMillis();
        expiresMillis = expiryOf(next);
        weight = Weight.of(next);
        qos = (byte) next.qos().value();
    }

    static long expiryOf(Message message) {
        return message.properties().hasExpiry()
                ? message.createdMillis() + message.properties().expirySeconds() * 1000
                : NEVER;
    }

    void evict() {
        assert record != 0 : "evicted a retained message that the journal does not have";
        message = null;
    }

    void load(Message read) {
        assert holds(read) : "loaded another message into the slot of " + topic;
        message = read;
    }

    void remove() {
        isRemoved = true;
        message = null;
    }

    /** The topic name. */
    public String topic() {
        return topic;
    }

    /** The message if it is in memory; null if it must be {@linkplain RetainedReader#read read}, or has been removed. */
    public Message cached() {
        return message;
    }

    /** The {@linkplain Message#number number} of the message. */
    public long number() {
        Message now = message;
        return now == null ? number : now.number();
    }

    /** The {@linkplain RetainedMessages#revision revision} that stored the message; 0 if it was recovered. */
    public long revision() {
        return revision;
    }

    /** Must precede the change, so that no reader sees a new message with an old revision. */
    void setRevision(long newRevision) {
        revision = newRevision;
    }

    /** When the broker accepted the message. */
    public long createdMillis() {
        Message now = message;
        return now == null ? createdMillis : now.createdMillis();
    }

    /** The QoS of the message. */
    public QoS qos() {
        Message now = message;
        return now == null ? QoS.of(qos) : now.qos();
    }

    /** Whether the message has expired. */
    public boolean isExpired(long nowMillis) {
        Message now = message;
        return now == null ? nowMillis >= expiresMillis : now.isExpired(nowMillis);
    }

    /** The size of the message as {@link Weight} counts it, in memory or not. */
    public int weight() {
        return weight;
    }

    /** Whether this is the slot's message, or another copy of it. */
    public boolean holds(Message other) {
        return holds(other.number(), other.createdMillis());
    }

    boolean holds(long otherNumber, long otherCreatedMillis) {
        return !isRemoved && number() == otherNumber && createdMillis() == otherCreatedMillis;
    }

    /** The client id of the link over which the message has come; empty for an original. */
    String link() {
        return link;
    }

    long expiresMillis() {
        return expiresMillis;
    }

    boolean isRemoved() {
        return isRemoved;
    }

    boolean isEvicted() {
        return message == null && !isRemoved;
    }
}
