package org.rmqtt.core.copies;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.state.InboxPlace;
import org.rmqtt.wire.CopiesProto;
import org.rmqtt.wire.CopyChangeProto;

/**
 * The inboxes that the sessions of one loop lead. What changes during a turn goes to the disk and to each other node together at
 * its end. Confined to the loop.
 */
public final class CopyLoop {
    /** A node that has so many bytes to write gets more when it has written some. */
    private static final long MAX_UNDER_WAY = 4L * 1024 * 1024;

    private static final int MAX_CHANGE_BYTES = 256 * 1024;
    private static final int MAX_ITEM_BYTES = 1024 * 1024;

    /** So many inboxes at most read at once what only the journal has. */
    private static final int MAX_READING = 4;

    private final SessionLoop loop;
    private final NodeJournal node;
    private final CopyLink link;
    private final Set<LedInbox> all = new HashSet<>();
    private final Map<Long, Long> underWay = new HashMap<>();
    private List<LedInbox> told = new ArrayList<>();

    /** Those that have something for a node that takes nothing now. */
    private List<LedInbox> held = new ArrayList<>();

    private boolean flushesSoon;

    /** How many inboxes read from a journal. */
    private int reading;

    private Journal readFrom;

    /** A change that is on its way; {@code stream} tells it from what the node was sent before it began anew. */
    private record Sent(LedInbox inbox, long position, Object stream) {}

    /** What goes to one node. */
    private static final class Batch {
        final CopiesProto.Builder copies = CopiesProto.newBuilder();
        final List<Sent> sent = new ArrayList<>();
        long index;
        int bytes;
    }

    /** The inboxes of one loop. */
    public CopyLoop(SessionLoop loop, NodeJournal node, CopyLink link) {
        this.loop = loop;
        this.node = node;
        this.link = link;
    }

    /** The loop of these sessions. */
    public SessionLoop loop() {
        return loop;
    }

    long life(long target) {
        return link.life(target);
    }

    long own() {
        return link.own();
    }

    Journal journal() {
        return node.current();
    }

    /** The journal that is there, or was last. */
    Journal keeper() {
        return node.keeper();
    }

    // ---- how this node becomes a primary

    /** The inbox of a session that begins: its copies are empty as it is. */
    public LedInbox begin(String clientId, InboxPlace place) {
        LedInbox inbox = new LedInbox(clientId, this, place, HeldInbox.FIRST_SET, 0);
        for (long copy : place.copies()) {
            inbox.confirmations().confirm(copy, place.configuration(), 0);
            if (copy != link.own()) {
                inbox.begin(copy);
            }
        }
        all.add(inbox);
        inbox.follow();
        return inbox;
    }

    /** The inbox of a session of which other nodes know nothing yet, or whose contents are to be restored. */
    public LedInbox take(String clientId, InboxPlace place) {
        return new LedInbox(clientId, this, place, HeldInbox.newSet(), 0);
    }

    /** The same when this node has kept a copy, with whose records it goes on. */
    public LedInbox goOn(String clientId, InboxPlace place, StoredInbox stored) {
        return new LedInbox(clientId, this, place, stored.set(), stored.mark());
    }

    /**
     * All that the inbox has been given is there.
     *
     * @param giver the node that has given it, whose copy is as this one; or this one
     */
    public void started(LedInbox inbox, long giver) {
        assert loop.isInside();
        inbox.complete();
        if (giver != link.own()) {
            inbox.begin(giver);
        }
        tell(inbox);
        all.add(inbox);
        inbox.follow();
    }

    // ---- changes

    /** An inbox has something to tell. */
    void tell(LedInbox inbox) {
        assert loop.isInside();
        if (!inbox.isTold) {
            inbox.isTold = true;
            told.add(inbox);
            flushSoon();
        }
    }

    void settled(Share share) {
        assert loop.isInside();
        link.settled(share);
    }

    void forget(LedInbox inbox) {
        assert loop.isInside();
        all.remove(inbox);
    }

    private void flushSoon() {
        if (!flushesSoon) {
            flushesSoon = true;
            loop.execute(this::flush);
        }
    }

    private void flush() {
        flushesSoon = false;
        List<LedInbox> inboxes = told;
        told = new ArrayList<>();
        Map<Long, Batch> batches = new HashMap<>();
        List<Sent> own = new ArrayList<>(inboxes.size());
        for (LedInbox inbox : inboxes) {
            inbox.isTold = false;
            if (!inbox.hasEnded()) {
                own.add(new Sent(inbox, inbox.confirmations().position(), null));
                for (long target : inbox.targets()) {
                    inbox.renew(target);
                    if (inbox.hasNews(target)) {
                        write(inbox, target, batches);
                    }
                }
            }
        }
        batches.forEach(this::send);
        keepHere(own);
    }

    private void write(LedInbox inbox, long target, Map<Long, Batch> batches) {
        if (underWay.getOrDefault(target, 0L) > MAX_UNDER_WAY || !link.hears(target)) {
            held.add(inbox);
            return;
        }
        CopyChangeProto.Builder change = CopyChangeProto.newBuilder();
        long position = inbox.write(target, change, MAX_CHANGE_BYTES);
        if (position == Follower.LATER && change.getBegin() == 0 && change.getRecordsCount() == 0) {
            return;
        }
        Batch batch = batches.computeIfAbsent(target, id -> new Batch());
        CopyChangeProto made = change.build();
        batch.copies.addChanges(made);
        batch.bytes += made.getSerializedSize();
        // what a node says that has not applied the configuration does not count, and it says so once
        batch.index = Math.max(batch.index, inbox.place().configuration());
        if (position >= 0) {
            batch.sent.add(new Sent(inbox, position, inbox.stream(target)));
        } else if (position == Follower.MORE) {
            tell(inbox);
        }
        if (batch.bytes > MAX_ITEM_BYTES) {
            batches.remove(target);
            send(target, batch);
        }
    }

    private void send(long target, Batch batch) {
        int bytes = batch.bytes;
        underWay.merge(target, (long) bytes, Long::sum);
        LongConsumer taken = applied -> {
            long left = underWay.getOrDefault(target, 0L) - bytes;
            underWay.put(target, Math.max(0, left));
            confirm(target, applied, batch.sent);
            goOn();
        };
        link.send(target, batch.copies.build(), batch.index, taken);
    }

    /**
     * Reads records for an inbox that only the journal has; if that cannot be now, the inbox is told about again.
     *
     * @param taker gets them on the loop, by their numbers in the journal; without content if that is damaged
     */
    boolean read(LedInbox inbox, List<Long> numbers, Consumer<Map<Long, ByteString>> taker) {
        Journal journal = node.current();
        if (journal != readFrom) {
            // who reads from one that has gone may never hear of it
            readFrom = journal;
            reading = 0;
        }
        if (journal == null || reading == MAX_READING) {
            held.add(inbox);
            return false;
        }
        reading++;
        Map<Long, ByteString> found = new HashMap<>();
        numbers.forEach(number -> found.put(number, null));
        OwnRecord.read(
                journal,
                numbers.stream().mapToLong(number -> number).toArray(),
                found::put,
                () -> loop.execute(() -> {
                    if (journal == readFrom) {
                        reading--;
                        taker.accept(found);
                        goOn();
                    }
                }));
        return true;
    }

    /** A node may take more again. */
    private void goOn() {
        List<LedInbox> again = held;
        held = new ArrayList<>();
        again.forEach(this::tell);
    }

    private void keepHere(List<Sent> own) {
        Journal journal = node.current();
        Runnable kept = () -> confirm(link.own(), Long.MAX_VALUE, own);
        if (own.isEmpty()) {
            return;
        }
        if (journal == null) {
            kept.run();
        } else {
            journal.whenKept(() -> loop.execute(kept));
        }
    }

    private void confirm(long target, long applied, List<Sent> sent) {
        for (Sent each : sent) {
            LedInbox inbox = each.inbox();
            // a new life of that node may have been sent what was for the one before, without all that precedes it
            inbox.renew(target);
            // a copy that knows of a newer primary has left the change out
            boolean isLed = !inbox.hasEnded() && (inbox.isAlone() || link.term(inbox.clientId()) == inbox.term());
            if (isLed && inbox.stream(target) == each.stream()) {
                inbox.confirmations().confirm(target, applied, each.position());
            }
        }
    }

    /** The node has another journal. */
    public void keepHereAgain() {
        assert loop.isInside();
        all.forEach(LedInbox::keepHereAgain);
    }

    // ---- nodes come and go

    /** A node has another life, or none: it gets everything again. */
    public void restarted(long target) {
        assert loop.isInside();
        underWay.remove(target);
        all.forEach(inbox -> inbox.renew(target));
    }

    /** Asks a primary to send this node's replicas again. */
    public void requestResend(long primary) {
        assert loop.isInside();
        link.send(primary, CopiesProto.newBuilder().setResendTo(link.own()).build(), 0, applied -> {});
    }

    /** A follower has lost records: it is sent all its replicas again. */
    public void resend(long target) {
        assert loop.isInside();
        all.forEach(inbox -> inbox.resend(target));
    }

    /** Nodes have fallen silent, or answer again. */
    public void heard() {
        assert loop.isInside();
        goOn();
    }
}
