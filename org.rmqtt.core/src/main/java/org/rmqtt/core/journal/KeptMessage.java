package org.rmqtt.core.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;

/**
 * One message on its way to sessions that are kept, on whatever loops: written once for all of them. Its publisher is
 * acknowledged when each of them has acknowledged it, or is sure to have it after a crash.
 *
 * <p>With QoS 2 the publisher sends a message again of which it has got no PUBREC, and nobody may get it twice then. So all
 * entries and the publisher's packet identifier count together: by a record that follows the entries. No client is sent the
 * message with QoS 2 before that record is on stable storage. Thread-safe.
 */
public final class KeptMessage {
    private static final long ENTRY = 1L << 32;
    private static final AtomicLongFieldUpdater<KeptMessage> OPEN =
            AtomicLongFieldUpdater.newUpdater(KeptMessage.class, "open");

    private final Message message;
    private final LoopJournal home;

    /** Null once it has been called: a session that is kept anew gives the message one more entry later. */
    private Runnable whenSafe;

    /** Whether all entries count together, with the publisher's packet identifier. */
    private final boolean countsInWhole;

    /** Loops and entries that the publisher waits for, the one who made this included; above them, how many entries ever. */
    private volatile long open = 1;

    // guarded by this
    /** Made when it is needed: most messages are for one session, whose entry has it all. */
    private volatile StoredMessage stored;

    private List<Waiter> waiters;

    private volatile boolean isCounted;
    private volatile boolean complete;

    /** Of the publisher's loop. */
    private boolean isWritten;

    /** Drops the record from which the message is published; null if a client has brought it. Of the publisher's loop. */
    private Runnable dropSource;

    private record Waiter(LoopJournal loop, Runnable action) {}

    /**
     * A message that is being routed; {@link #done} when it is with all sessions of this loop, and on its way to others.
     *
     * @param home the loop of the publisher
     * @param whenSafe called there once the publisher may be acknowledged
     */
    public KeptMessage(Message message, LoopJournal home, Runnable whenSafe) {
        this.message = message;
        this.home = home;
        this.whenSafe = whenSafe;
        // other nodes write when they can: there a repeated message is known again instead
        this.countsInWhole = message != null
                && message.qos() == QoS.EXACTLY_ONCE
                && !home.node().isShared();
        if (countsInWhole) {
            home.expect(this);
        }
    }

    /**
     * A message that counts, whoever has written it; nobody waits for it.
     *
     * @param message null if only its publisher is to be remembered
     * @param stored what the journal has of it; null if there is only an entry
     */
    static KeptMessage there(Message message, LoopJournal home, StoredMessage stored) {
        return new KeptMessage(message, home, stored);
    }

    /** The same for a message of which the journal may have nothing yet. */
    public static KeptMessage there(Message message, LoopJournal home) {
        return there(message, home, null);
    }

    private KeptMessage(Message message, LoopJournal home, StoredMessage stored) {
        this.message = message;
        this.home = home;

        this.stored = stored;
        this.isCounted = true;
        this.complete = true;
        this.countsInWhole = false;
    }

    /** The session of a publisher was not kept when the message came, and the packet identifier is not released yet. */
    public static KeptMessage unreleased(LoopJournal loop, long session, int packetId) {
        KeptMessage message = new KeptMessage(null, loop, new StoredMessage());
        message.from(session, packetId);
        message.stored().complete(loop.node().current());
        return message;
    }

    /** What the journal has of the message, or is to have. */
    StoredMessage stored() {
        StoredMessage known = stored;
        return known == null ? makeStored() : known;
    }

    private synchronized StoredMessage makeStored() {
        stored = stored == null ? new StoredMessage() : stored;
        return stored;
    }

    /** The message. */
    public Message message() {
        return message;
    }

    /** The publisher of a QoS 2 message has a session that is kept; before anybody has got the message. */
    public void from(long session, int packetId) {
        stored().from(session, packetId);
    }

    /**
     * The broker publishes the message from a record, and would do so again after a crash. If the entries count together, that record is
     * dropped in the write by which they do.
     */
    public void inPlaceOf(Runnable drop) {
        dropSource = drop;
    }

    /** One more loop that the publisher waits for, until {@link #done}. */
    public void add() {
        OPEN.incrementAndGet(this);
    }

    /** One more session that the publisher waits for, until {@link #done}. */
    public void addEntry() {
        OPEN.addAndGet(this, ENTRY + 1);
    }

    /** Whether only one session gets the message, and nobody else will. */
    boolean isForOne() {
        return open == ENTRY + 1;
    }

    /** One less; any thread of a loop. */
    public void done(LoopJournal here) {
        if ((int) OPEN.decrementAndGet(this) == 0 && !complete) {
            here.runOn(home, countsInWhole ? this::written : this::safe);
        }
    }

    private void safe() {
        Runnable action = whenSafe;
        whenSafe = null;
        if (action != null) {
            action.run();
        }
    }

    private void written() {
        isWritten = true;
        home.completeInOrder();
    }

    /** Whether everybody has written the message; on the publisher's loop. */
    boolean isWritten() {
        return isWritten;
    }

    /** Everybody has written the message and all before it: the record that makes it count; on the publisher's loop. */
    void complete() {
        // before the journal is looked up: whoever finds another one later sees this, too
        isCounted = true;
        Journal current = home.node().current();
        if (dropSource == null || current == null) {
            stored().complete(current);
        } else {
            current.atOnce(() -> {
                stored().complete(current);
                if (stored().isReceived()) {
                    dropSource.run();
                }
            });
        }
        dropSource = null;
        home.whenKept(this::completed);
    }

    private void completed() {
        List<Waiter> all;
        synchronized (this) {
            complete = true;
            all = waiters == null ? List.of() : waiters;
            waiters = null;
        }
        safe();
        all.forEach(waiter -> home.runOn(waiter.loop(), waiter.action()));
    }

    /** Whether all entries count together: only that of a QoS 2 message that came while this node was alone. */
    boolean countsInWhole() {
        return countsInWhole;
    }

    /** Whether the record by which the message counts is given to a journal, or need not be. */
    public boolean isCounted() {
        return isCounted;
    }

    /** Whether the message counts, whatever happens: it may be sent with QoS 2. */
    boolean isComplete() {
        return complete;
    }

    /** Whether the message counts, whatever happens; if not, an action runs on a loop once it does. */
    public boolean isComplete(LoopJournal loop, Runnable otherwise) {
        if (complete) {
            return true;
        }
        synchronized (this) {
            if (!complete) {
                waiters = waiters == null ? new ArrayList<>(2) : waiters;
                waiters.add(new Waiter(loop, otherwise));
            }
            return complete;
        }
    }

    /** The publisher has released the packet identifier. */
    public void release() {
        stored().release(home.node().told());
    }
}
