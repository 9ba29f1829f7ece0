package org.rmqtt.bridge.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.CRC32C;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.feed.FeedState;
import org.rmqtt.bridge.Parcel;

/**
 * The QoS 2 state of a bridge's session (MQTT 5.0 section 4.1), in the {@link FeedState} of its queue. The next process or node continues
 * the exchanges from there. An entry that is missing or does not match causes a duplicate, and never a loss. Thread-safe.
 *
 * <p>The two highest bits of a key are the kind of its entry:
 *
 * <table>
 *   <caption>Entries</caption>
 *   <tr><th>kind<th>rest of the key<th>value<th>committed before<th>removed
 *   <tr><td>sent<td>packet identifier<td>hash of the message<td>PUBLISH<td>at PUBREC
 *   <tr><td>accepted<td>hash of the message<td>0<td>PUBREL<td>after the message has left the queue
 *   <tr><td>received<td>fingerprint and packet identifier<td>message number, or 0 once it is routed<td>routing<td>before PUBCOMP
 * </table>
 */
final class Qos2Ledger {
    /** The hash of a message that cannot be recognized again. */
    static final long UNKNOWN = 0;

    private static final long KIND = 3L << 62;
    private static final long SENT = 1L << 62;
    private static final long ACCEPTED = 2L << 62;
    private static final long RECEIVED = 3L << 62;
    private static final long PACKET_ID = 0xFFFF;
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /** The largest window of a feed. An earlier reader has sent nothing beyond it. */
    private static final int MAX_WINDOW = 32_768;

    /** An incoming message that has not been released. Its number is 0 if all subscribers have it. */
    record Receipt(long key, long number) {}

    /** Null if the session is not persistent. */
    private @Nullable FeedState state;

    /** The hash of the server and the client id. */
    private long session;

    /** The hashes of the messages that an earlier reader has sent and this one has not, by packet identifier. */
    private final Map<Integer, Long> inheritedSent = new HashMap<>();

    /** The same for those that the server has accepted. */
    private final Set<Long> inheritedAccepted = new HashSet<>();

    private final Map<Integer, Receipt> receipts = new HashMap<>();
    private long lastNumber = ThreadLocalRandom.current().nextLong();
    private int sentSinceLoad;

    @SuppressWarnings("ReferenceEquality")
    synchronized boolean isStoredIn(FeedState candidate) {
        return state == candidate;
    }

    /** Continues with the entries of a state. */
    synchronized void load(FeedState newState, Map<Long, Long> entries) {
        state = newState;
        inheritedSent.clear();
        inheritedAccepted.clear();
        receipts.clear();
        sentSinceLoad = 0;
        entries.forEach((key, value) -> {
            int packetId = (int) (key & PACKET_ID);
            if ((key & KIND) == SENT) {
                inheritedSent.put(packetId, value);
            } else if ((key & KIND) == ACCEPTED) {
                inheritedAccepted.add(key & ~KIND);
            } else if ((key & KIND) == RECEIVED) {
                remove(receipts.put(packetId, new Receipt(key, value)));
            }
        });
    }

    /** A server has accepted a connection. Unless the session is resumed, its exchanges are void. */
    synchronized void connected(String server, String clientId, boolean isResumed) {
        session = hash(hash(FNV_OFFSET, server), clientId);
        if (!isResumed) {
            abandonSent();
            forgetAccepted();
            receipts.values().forEach(this::remove);
            receipts.clear();
        }
    }

    /** Completes when all changes are durable. */
    synchronized CompletableFuture<Void> commit() {
        return state == null
                ? CompletableFuture.completedFuture(null)
                : state.commit().toCompletableFuture();
    }

    // ---- outgoing messages

    /** What identifies a parcel in this session, on any node. */
    synchronized long hashOf(Parcel parcel, String remoteTopic) {
        return state == null || parcel.message().number() == 0
                ? UNKNOWN
                : hash(hash(session, parcel.id()), remoteTopic) & ~KIND;
    }

    /** Whether an earlier reader has left outgoing exchanges. */
    synchronized boolean hasInherited() {
        return !inheritedSent.isEmpty() || !inheritedAccepted.isEmpty();
    }

    /** The packet identifiers that wait for the message with which an earlier reader has sent them. */
    synchronized BitSet reservedIds() {
        BitSet ids = new BitSet();
        inheritedSent.keySet().forEach(ids::set);
        return ids;
    }

    /** The packet identifier that is reserved for a message; 0 if none is. */
    synchronized int reservedId(long hash) {
        for (Map.Entry<Integer, Long> each : inheritedSent.entrySet()) {
            if (hash != UNKNOWN && each.getValue() == hash) {
                return each.getKey();
            }
        }
        return 0;
    }

    /** Whether an earlier reader has had the PUBREC of a message. If so, the entry stays until the parcel has left the queue. */
    synchronized boolean claimAccepted(Parcel parcel, long hash) {
        boolean isAccepted = inheritedAccepted.remove(hash);
        if (isAccepted) {
            removeWhenDequeued(parcel, hash);
        }
        return isAccepted;
    }

    /** Ends all reservations, and returns whether there were any. */
    synchronized boolean abandonSent() {
        boolean hadAny = !inheritedSent.isEmpty();
        inheritedSent.keySet().forEach(packetId -> remove(SENT | packetId));
        inheritedSent.clear();
        return hadAny;
    }

    /** The messages that an earlier reader has sent are no longer in the queue. */
    synchronized void forgetAccepted() {
        inheritedAccepted.forEach(hash -> remove(ACCEPTED | hash));
        inheritedAccepted.clear();
    }

    /** A PUBLISH is about to be sent. */
    synchronized void sent(int packetId, long hash) {
        inheritedSent.remove(packetId);
        put(SENT | packetId, hash);
        if (!inheritedAccepted.isEmpty() && ++sentSinceLoad > MAX_WINDOW) {
            forgetAccepted();
        }
    }

    /** A PUBREL is about to be sent. If only the first change survives, the message is sent again under its identifier. */
    synchronized void accepted(Parcel parcel, int packetId, long hash) {
        if (hash != UNKNOWN) {
            inheritedAccepted.remove(hash);
            put(ACCEPTED | hash, 0);
            removeWhenDequeued(parcel, hash);
        }
        closed(packetId);
    }

    /** The exchange of a packet identifier will not be continued with a PUBLISH. */
    synchronized void closed(int packetId) {
        inheritedSent.remove(packetId);
        remove(SENT | packetId);
    }

    private void removeWhenDequeued(Parcel parcel, long hash) {
        FeedState current = state;
        if (current != null) {
            parcel.whenDequeued(() -> current.remove(ACCEPTED | hash));
        }
    }

    // ---- incoming messages

    /** Records a PUBLISH, unless it is a retransmission. */
    synchronized Receipt receive(int packetId, boolean isDup, String topic, ByteBuffer payload) {
        CRC32C checksum = new CRC32C();
        checksum.update(payload);
        long key = RECEIVED | ((hash(session, topic) ^ checksum.getValue()) << Short.SIZE) | packetId;
        Receipt known = receipts.get(packetId);
        if (isDup && known != null && known.key() == key) {
            return known;
        }
        remove(known);
        lastNumber += lastNumber == -1 ? 2 : 1;
        return store(packetId, new Receipt(key, lastNumber));
    }

    /** All subscribers have a message. */
    synchronized void routed(int packetId, Receipt receipt) {
        if (receipt.equals(receipts.get(packetId))) {
            store(packetId, new Receipt(receipt.key(), 0));
        }
    }

    /** PUBREL has arrived. */
    synchronized void released(int packetId) {
        remove(receipts.remove(packetId));
    }

    private Receipt store(int packetId, Receipt receipt) {
        receipts.put(packetId, receipt);
        put(receipt.key(), receipt.number());
        return receipt;
    }

    private void put(long key, long value) {
        if (state != null) {
            state.put(key, value);
        }
    }

    private void remove(@Nullable Receipt receipt) {
        if (receipt != null) {
            remove(receipt.key());
        }
    }

    private void remove(long key) {
        if (state != null) {
            state.remove(key);
        }
    }

    /** FNV-1a, with a terminator. */
    private static long hash(long seed, String text) {
        long hash = seed;
        for (byte each : text.getBytes(UTF_8)) {
            hash = (hash ^ (each & 0xFF)) * FNV_PRIME;
        }
        return hash * FNV_PRIME;
    }
}
