package org.rmqtt.message.storage;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.wire.ReceiptProto;

/**
 * Which messages of other nodes the clients of this node have received, until those nodes know it. Thread-safe: the entries of a client are
 * accessed only inside an update of the map, except for {@link Entry#confirmed}.
 */
final class ReceiptLedger {
    /** A confirmed receipt outlives every query that the storing node answered before it had the receipt. */
    private static final long CONFIRMED_SWEEPS = 2 * Gathering.DEADLINE_MILLIS / ClusterStore.TICK_MILLIS;

    /** A receipt that its node does not accept for a minute is dropped. */
    private static final long UNCONFIRMED_SWEEPS = 60_000 / ClusterStore.TICK_MILLIS;

    private final Map<String, Map<Key, Entry>> clients = new ConcurrentHashMap<>();
    private final LongSupplier maxBytes;
    private final AtomicLong bytes = new AtomicLong();
    private final LongAdder dropped = new LongAdder();

    private record Key(long node, String filter) {}

    private static final class Entry {
        final ReceiptWindow window = new ReceiptWindow();
        long version;
        volatile long confirmed;
        long idleSweeps;
        long bytes;
    }

    /** A receipt that is to be sent, and what to run when its node has it. */
    record Unconfirmed(ReceiptProto receipt, Runnable confirm) {}

    ReceiptLedger(LongSupplier maxBytes) {
        this.maxBytes = maxBytes;
    }

    long dropped() {
        return dropped.sum();
    }

    void add(String clientId, String filter, Message message) {
        if (bytes.get() > maxBytes.getAsLong()) {
            dropped.increment();
            return;
        }
        clients.compute(clientId, (id, known) -> {
            Map<Key, Entry> entries = known == null ? new HashMap<>(2) : known;
            Entry entry = entries.computeIfAbsent(new Key(message.origin().nodeId(), filter), key -> new Entry());
            entry.window.add(message.number(), message.createdMillis());
            entry.version++;
            entry.idleSweeps = 0;
            resize(entry, entry.window.bytes(id, filter));
            return entries;
        });
    }

    private void resize(Entry entry, long newBytes) {
        if (newBytes != entry.bytes) {
            bytes.addAndGet(newBytes - entry.bytes);
            entry.bytes = newBytes;
        }
    }

    /** The receipts of one client, up to about one page. */
    List<ReceiptProto> of(String clientId) {
        List<ReceiptProto> receipts = new ArrayList<>();
        clients.computeIfPresent(clientId, (id, entries) -> {
            long size = 0;
            for (Map.Entry<Key, Entry> each : entries.entrySet()) {
                ReceiptProto receipt = each.getValue()
                        .window
                        .toProto(id, each.getKey().filter(), each.getKey().node());
                receipts.add(receipt);
                size += receipt.getSerializedSize();
                if (size > Store.PAGE_BYTES) {
                    break;
                }
            }
            return entries;
        });
        return receipts;
    }

    /** Removes old entries, and returns what some nodes do not know yet, by node. Called once per tick. */
    Map<Long, List<Unconfirmed>> sweep(Set<Long> nodes) {
        Map<Long, List<Unconfirmed>> due = new HashMap<>();
        for (String clientId : clients.keySet()) {
            clients.computeIfPresent(clientId, (id, entries) -> {
                entries.values().removeIf(this::expire);
                entries.forEach((key, entry) -> {
                    long version = entry.version;
                    if (entry.confirmed != version && nodes.contains(key.node())) {
                        due.computeIfAbsent(key.node(), node -> new ArrayList<>())
                                .add(new Unconfirmed(
                                        entry.window.toProto(id, key.filter(), key.node()),
                                        () -> entry.confirmed = version));
                        entry.idleSweeps = 0;
                    }
                });
                return entries.isEmpty() ? null : entries;
            });
        }
        return due;
    }

    private boolean expire(Entry entry) {
        boolean isConfirmed = entry.confirmed == entry.version;
        if (++entry.idleSweeps <= (isConfirmed ? CONFIRMED_SWEEPS : UNCONFIRMED_SWEEPS)) {
            return false;
        }
        dropped.add(isConfirmed ? 0 : 1);
        resize(entry, 0);
        return true;
    }
}
