package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.rmqtt.core.env.Environment;

/**
 * The messages on their way to a client, by packet identifier: a ring in which an identifier's place is its low bits. It
 * is as large as twice what was ever under way at once, 4 to 65,536 places. Confined to the session's loop.
 */
final class OutboundWindow {
    static final int IDS = 65_535;

    private static final int FIRST_SIZE = 4;
    private static final int MAX_SIZE = 65_536;

    private Inflight[] ring = new Inflight[FIRST_SIZE];
    private int size;
    private int lastId;

    /** Counts the messages that were sent or dropped. */
    private long sequence;

    int size() {
        return size;
    }

    /**
     * The next identifier up to {@code maxId} that is not in flight, or simply the next one if all are. A persistent session assigns
     * identifiers when it queues messages, so they repeat in a long queue; see {@link #makePlace}.
     */
    int nextId(int maxId) {
        while (true) {
            int id = lastId >= maxId ? 1 : lastId + 1;
            lastId = id;
            Inflight occupant = ring[id & ring.length - 1];
            if (occupant == null || size >= maxId) {
                return id;
            }
            if (occupant.packetId != id && ring.length < MAX_SIZE && size * 2 >= ring.length) {
                grow();
                if (ring[id & ring.length - 1] == null) {
                    return id;
                }
            }
        }
    }

    /** Makes a place for an identifier that was given before; false while another message has it. */
    boolean makePlace(int id) {
        Inflight occupant = ring[id & ring.length - 1];
        while (occupant != null && occupant.packetId != id) {
            grow();
            occupant = ring[id & ring.length - 1];
        }
        return occupant == null;
    }

    void add(Inflight inflight) {
        inflight.sequence = ++sequence;
        ring[inflight.packetId & ring.length - 1] = inflight;
        size++;
    }

    /** Queued messages have been dropped, each of which may have used an identifier. */
    void skip(int messages) {
        sequence += messages;
    }

    /** Whether the identifiers may have wrapped since a message got its own, so that one of the next queued messages has the same. */
    boolean mayBeLapped(Inflight inflight, int maxId) {
        // nextId skips up to half of them, and the rest of the margin is for the window
        return inflight.isRecovered || sequence - inflight.sequence > maxId / 4;
    }

    /** The entry of an identifier, or null. */
    Inflight get(int packetId) {
        Inflight inflight = ring[packetId & ring.length - 1];
        return inflight != null && inflight.packetId == packetId ? inflight : null;
    }

    void remove(Inflight inflight) {
        ring[inflight.packetId & ring.length - 1] = null;
        size--;
    }

    boolean anyMatch(Predicate<Inflight> test) {
        return Arrays.stream(ring).anyMatch(inflight -> inflight != null && test.test(inflight));
    }

    /** All entries in the order in which they were first sent. */
    List<Inflight> inOrder() {
        return inOrder(inflight -> true);
    }

    /** The same for those that pass a test. */
    List<Inflight> inOrder(Predicate<Inflight> isWanted) {
        List<Inflight> entries = new ArrayList<>(size);
        for (Inflight inflight : ring) {
            if (inflight != null && isWanted.test(inflight)) {
                entries.add(inflight);
            }
        }
        entries.sort(Comparator.comparingLong(entry -> entry.sequence));
        return entries;
    }

    /**
     * Begins somewhere, unless an identifier has been given. A client keeps those of unfinished QoS 2 messages and would take
     * new ones with them for repeats; whoever begins at 1 each time meets them soon.
     */
    void beginAnywhere(Environment env, int maxId) {
        if (lastId == 0) {
            lastId = 1 + env.randomInt(maxId);
        }
    }

    /** The identifier that was given last. */
    int lastId() {
        return lastId;
    }

    /** Puts back what was under way; only while there is nothing. */
    void restore(List<Inflight> entries, int newLastId) {
        if (newLastId != 0) {
            lastId = newLastId;
        }
        for (Inflight inflight : entries) {
            if (!makePlace(inflight.packetId)) {
                throw new IllegalStateException("packet identifier " + inflight.packetId + " is in flight twice");
            }
            inflight.isRecovered = true;
            add(inflight);
        }
    }

    void clear() {
        Arrays.fill(ring, null);
        size = 0;
    }

    private void grow() {
        Inflight[] old = ring;
        ring = new Inflight[old.length * 2];
        for (Inflight inflight : old) {
            if (inflight != null) {
                ring[inflight.packetId & ring.length - 1] = inflight;
            }
        }
    }
}
