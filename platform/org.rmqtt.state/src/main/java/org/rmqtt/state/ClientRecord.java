package org.rmqtt.state;

import java.util.Collection;
import java.util.List;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.packet.Will;

/** What all nodes know of one client. Written by the applier only. */
public final class ClientRecord {
    /** The default of {@code max_mqueue_len} in earlier releases, which stored it with each session. */
    private static final int FORMER_MAX_QUEUE = 1000;

    private final String clientId;
    private volatile SubscriptionSet subscriptions;
    volatile long routesIndex;

    // changes with every claim
    volatile Command.NodeRef owner;
    private long since;
    private long formerSince;

    volatile long epoch;
    long connectionId;
    long connectionNumber;
    CommandReply claimReply;
    long lastNumber;
    CommandReply lastReply;

    // changes with the connection
    volatile boolean online;
    volatile long expirySeconds;
    int maxQueue;
    Will will;
    volatile long timeMillis;
    volatile LastConnect lastConnect = LastConnect.NONE;

    volatile InboxPlace inbox;
    volatile Ownership ownership = Ownership.NONE;

    /** The last image that has it, or needs it no more. */
    int cut;

    private int weight;
    private boolean isEnding;

    ClientRecord(String clientId) {
        this.clientId = clientId;
    }

    /** The client. */
    public String clientId() {
        return clientId;
    }

    /** The node that owns the client; any thread. */
    public Command.NodeRef owner() {
        return owner;
    }

    /** The node owns the client from an index on, which is the epoch of all that it says of the client. */
    void ownedBy(Command.NodeRef newOwner, long index) {
        if (!newOwner.equals(owner)) {
            formerSince = since;
            since = index;
            routesIndex = index;
        }
        // first: who sees the new owner sees that, too
        epoch = index;
        owner = newOwner;
    }

    /** The index from which the owner before owned the client; 0 if this node has not seen that. */
    public long formerSince() {
        return formerSince;
    }

    /** The log index of the claim; any thread, of the owner that it has just read or a later one. */
    public long epoch() {
        return epoch;
    }

    /** Whether the owner holds a connection of the client; any thread. */
    public boolean isOnline() {
        return online;
    }

    /** The session expiry interval in seconds; 0xFFFFFFFF for never. Any thread. */
    public long expirySeconds() {
        return expirySeconds;
    }

    /**
     * How many messages may be queued for the client until it connects again. The default of an earlier release is no limit that anybody has
     * set. This value is the one to persist: after a rollback, that release would cut the backlog to the stored limit.
     */
    public int maxQueue() {
        boolean isFormerDefault = maxQueue == FORMER_MAX_QUEUE
                && expirySeconds > 0
                && !InnerIds.isReserved(clientId)
                && !LinkIds.isLink(clientId)
                && !lastConnect.proto().getMaxQueueExplicit();
        return isFormerDefault ? Integer.MAX_VALUE : maxQueue;
    }

    /** When the record changed between online and offline, wall clock milliseconds; any thread. */
    public long timeMillis() {
        return timeMillis;
    }

    /** Names the connection of the claim on its node. */
    public long connectionId() {
        return connectionId;
    }

    /**
     * Orders the connections of a client in presence events; 0 if the claim had none. Unlike the epoch, it stays the same in another log.
     * An earlier release does not store it, so no rule may depend on it.
     */
    public long connectionNumber() {
        return connectionNumber;
    }

    /** Whether the connection or session began without this log. */
    public boolean isImported() {
        return claimReply instanceof CommandReply.Imported;
    }

    /** The will of the connection, or null. */
    public Will will() {
        return will;
    }

    /** Whether the client has lost the permission for a will. An earlier release does not know that, so no rule may depend on it. */
    public boolean isWillDenied(Will candidate) {
        SubscriptionOptions note = candidate == null ? null : options(Subscription.DENIED_WILL);
        return note != null && note.subscriptionId() == Subscription.deniedWillId(candidate.topic());
    }

    /** Where the inbox is kept; null for a clean session and below level 3. Any thread. */
    public InboxPlace inbox() {
        return inbox;
    }

    /** Which identity holds the session; any thread. */
    public Ownership ownership() {
        return ownership;
    }

    /** What operators see of the last CONNECT; any thread. */
    public LastConnect lastConnect() {
        return lastConnect;
    }

    /** Notes the heap that the read model has charged for this record, and returns the previous value; no part of the state. */
    public int exchangeWeight(int newWeight) {
        int previous = weight;
        weight = newWeight;
        return previous;
    }

    /** The record as it is now, without its subscriptions. */
    public ClientRecord copy() {
        ClientRecord copy = new ClientRecord(clientId);
        copy.owner = owner;
        copy.epoch = epoch;
        copy.connectionId = connectionId;
        copy.connectionNumber = connectionNumber;
        copy.online = online;
        copy.expirySeconds = expirySeconds;
        copy.maxQueue = maxQueue;
        copy.will = will;
        copy.timeMillis = timeMillis;
        copy.inbox = inbox;
        copy.ownership = ownership;
        copy.lastConnect = lastConnect;
        return copy;
    }

    /** The subscriptions in the order in which they were made. */
    public Collection<Subscription> subscriptions() {
        return subscriptions == null ? List.of() : subscriptions;
    }

    /** The number of subscriptions, without the {@linkplain Subscription#NOTE notes}; any thread. */
    public int subscriptionCount() {
        SubscriptionSet current = subscriptions;
        return current == null ? 0 : current.sizeWithoutNotes();
    }

    /** Whether it has a {@linkplain Subscription#NOTE note}; any thread. */
    public boolean hasNotes() {
        SubscriptionSet current = subscriptions;
        return current != null && current.hasNotes();
    }

    /** Whether it has a subscription or a note; any thread. */
    public boolean hasSubscriptions() {
        SubscriptionSet current = subscriptions;
        return current != null && current.hasAny();
    }

    /** The subscription with this filter text, or null. */
    public Subscription subscription(String text) {
        return subscriptions == null ? null : subscriptions.get(text);
    }

    /** The options of the subscription with this filter text, or null; any thread. */
    public SubscriptionOptions options(String text) {
        SubscriptionSet current = subscriptions;
        return current == null ? null : current.options(text);
    }

    /** The {@linkplain CommandCost cost} of moving or removing all subscriptions; any thread. */
    public long subscriptionCost() {
        SubscriptionSet current = subscriptions;
        return current == null ? 0 : current.cost();
    }

    /** A node that has applied this index knows the owner and all subscriptions. No part of the state; any thread. */
    public long routesIndex() {
        return routesIndex;
    }

    /** Adds a subscription with a filter text that is not there yet. */
    void add(Subscription subscription) {
        if (subscriptions == null) {
            subscriptions = new SubscriptionSet();
        }
        subscriptions.append(subscription);
    }

    Subscription remove(String text) {
        return subscriptions == null ? null : subscriptions.remove(text);
    }

    void beginEnding() {
        isEnding = true;
    }

    /** Whether the session is being removed with all its subscriptions; for observers. */
    public boolean isEnding() {
        return isEnding;
    }

    void removeAll() {
        subscriptions = null;
    }
}
