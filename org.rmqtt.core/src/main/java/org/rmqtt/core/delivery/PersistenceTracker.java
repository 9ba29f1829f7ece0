package org.rmqtt.core.delivery;

import java.util.List;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.core.journal.PendingMessage;
import org.rmqtt.wire.ItemProto;

/**
 * Ties the sessions that keep a message over a restart to its publisher, who is acknowledged when they have it for sure. A
 * message that no such session gets costs nothing here. Confined to its loop.
 */
public final class PersistenceTracker {
    private final LoopDelivery delivery;
    private final LoopJournal journal;

    /** The message that is being delivered, and what is known of those who keep it; null if nobody does so far. */
    private Message current;

    private PendingMessage kept;

    /** Another node waits for those who keep the message; both null if a publisher of this node does. */
    private Runnable oneMore;

    private Runnable oneLess;

    private final AwaitedMessages awaited;

    /** The message that is being delivered, if it is one of those. */
    private AwaitedMessages.Awaited local;

    /** The routing index of the message that is being routed. */
    private long routedAt;

    /** What a client is to have alone, and who waits for that; both null as a rule. */
    private ItemProto only;

    private Ticket waiting;

    PersistenceTracker(LoopDelivery delivery, LoopJournal journal) {
        this.delivery = delivery;
        this.journal = journal;
        this.awaited = new AwaitedMessages(delivery);
    }

    /** The journal of this loop. */
    public LoopJournal journal() {
        return journal;
    }

    /** A message of a publisher of this loop is about to be routed. */
    void begin(Message message, long index) {
        routedAt = index;
        current = message;
    }

    /** A message of another loop is about to be delivered here. */
    void begin(Message message, PendingMessage itsKept) {
        current = message;
        kept = itsKept;
    }

    /**
     * A message of another node is about to be delivered here, which waits until those who keep it have it for sure.
     *
     * @param more called for each one more who is to call {@code done}
     */
    public void begin(Message message, Runnable more, Runnable done) {
        current = message;
        oneMore = more;
        oneLess = done;
    }

    /** Delivers a message while another one may be on its way; as {@link #begin(Message, Runnable, Runnable)}. */
    public void aside(Message message, Runnable more, Runnable done, Runnable deliver) {
        Message outer = current;
        PendingMessage outerKept = kept;
        AwaitedMessages.Awaited outerLocal = local;
        Runnable outerMore = oneMore;
        Runnable outerLess = oneLess;
        kept = null;
        begin(message, more, done);
        try {
            deliver.run();
        } finally {
            end();
            current = outer;
            kept = outerKept;
            local = outerLocal;
            oneMore = outerMore;
            oneLess = outerLess;
        }
    }

    /** Delivers a message of a publisher of this loop to one client, that has come to this node, and nobody else. */
    public void local(Message message, Ticket ticket, ItemProto item, Runnable deliver) {
        ItemProto outerOnly = only;
        Ticket outerWaiting = waiting;
        only = item;
        waiting = ticket;
        try {
            aside(message, null, null, deliver);
        } finally {
            only = outerOnly;
            waiting = outerWaiting;
        }
    }

    /** Continues a delivery with what {@link #forLoop} has returned for it, possibly while another message is being routed. */
    void resume(Message message, PendingMessage pending, Runnable deliver) {
        Message outer = current;
        PendingMessage outerKept = kept;
        current = pending == null ? outer : message;
        kept = pending;
        try {
            deliver.run();
        } finally {
            current = outer;
            kept = outerKept;
        }
    }

    boolean isDelivering() {
        return current != null;
    }

    /** The message is with all sessions of this loop. */
    public void end() {
        current = null;
        local = null;
        oneMore = null;
        oneLess = null;
        if (kept != null) {
            PendingMessage before = kept;
            kept = null;
            before.done(journal);
        }
    }

    /** What goes with a message to another loop; null if nobody keeps it there. */
    PendingMessage forLoop(int target, Message message) {
        if (message == null
                || message != current
                || message.qos() == QoS.AT_MOST_ONCE
                || (journal.node().loops() & 1L << target) == 0) {
            return null;
        }
        PendingMessage tracked = tracked(message);
        tracked.add();
        return tracked;
    }

    /** Whoever waits for the message that is being routed waits until sessions that have left meanwhile are seen to. */
    public void track(Message message) {
        tracked(message);
    }

    private PendingMessage tracked(Message message) {
        if (kept == null && oneMore != null) {
            oneMore.run();
            kept = new PendingMessage(journal, oneLess);
        } else if (kept == null && journal.node().isReplicated()) {
            kept = trackLocal(message, waiting == null ? delivery.waited(message) : waiting);
        } else if (kept == null) {
            Ticket ticket = delivery.waited(message);
            ticket.add();
            kept = new PendingMessage(journal, ticket::settle);
        }
        return kept;
    }

    private PendingMessage trackLocal(Message message, Ticket ticket) {
        AwaitedMessages.Awaited added = awaited.add(message, routedAt, only, ticket);
        local = added;
        return new PendingMessage(journal, () -> awaited.taken(added));
    }

    /** The message that is being routed is for a member of a shared group whose session is here, and has copies. */
    void track(Message message, SharedPick member) {
        tracked(message);
        if (local != null) {
            local.add(member);
        }
    }

    /** What publishers of this loop still wait for on this node, the oldest first; 0 gives all. */
    public List<AwaitedMessages.Awaited> awaitedAfter(long number) {
        return awaited.after(number);
    }

    /** What the publisher of a message waits for; null for QoS 0, and unless the message is being routed. */
    public PendingMessage pending(Message message) {
        return message == current && message.qos() != QoS.AT_MOST_ONCE ? tracked(message) : null;
    }

    /** Whether so much is on its way to those who keep it that publishers have to wait. */
    public boolean isCrowded() {
        return journal.node().loops() != 0 && delivery.memory().budget().isFull();
    }

    /** Whether more can be kept; always if no session of this node is. */
    public boolean hasRoom() {
        return journal.node().loops() == 0 || journal.node().hasRoom();
    }

    /** Whether the storage is full or has failed. */
    public boolean isUnwritable() {
        return journal.node().isUnwritable();
    }

    /**
     * A publisher waits until what was written for its message is kept, too.
     *
     * @param ticket what it waits for already, or null
     */
    public Ticket awaitJournal(Ticket ticket) {
        if (!journal.node().isOn()) {
            return ticket;
        }
        Ticket awaited = ticket == null ? new Ticket() : ticket;
        awaited.add();
        journal.whenKept(awaited::settle);
        return awaited;
    }
}
