package org.rmqtt.message.storage;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.rmqtt.wire.ReceiptProto;

/** Which of this node's messages clients have received on other nodes. Confined to the thread of the store. */
final class RemoteReceipts {
    private final Archive archive;
    private final Map<String, FilterMap<Entry>> clients = new HashMap<>();

    /** The least recently updated first, which is also the order of {@link Entry#lastPosition}. */
    private final Set<Entry> all = new LinkedHashSet<>();

    private final Set<Entry> unpersisted = new LinkedHashSet<>();
    private final LongAdder evicted = new LongAdder();
    private long bytes;

    private static final class Entry {
        final String clientId;
        final String filter;
        final ReceiptWindow window = new ReceiptWindow();

        /** The position of the store's last message when the receipt arrived. It covers no later one, whatever the clock says. */
        long lastPosition;

        /** The number of its record in the archive, or 0. */
        long record;

        long bytes;

        Entry(String clientId, String filter) {
            this.clientId = clientId;
            this.filter = filter;
        }
    }

    RemoteReceipts(Archive archive) {
        this.archive = archive;
    }

    /** How many receipts were evicted for lack of memory; any thread. */
    long evicted() {
        return evicted.sum();
    }

    /**
     * Adds a receipt, and evicts the oldest ones beyond {@code maxBytes}.
     *
     * @param record its record if it was recovered, otherwise 0
     */
    void add(ReceiptProto receipt, long record, long lastPosition, long maxBytes) {
        FilterMap<Entry> filters = clients.computeIfAbsent(receipt.getClientId(), id -> new FilterMap<>());
        Entry entry = filters.get(receipt.getFilter());
        if (entry == null) {
            entry = new Entry(receipt.getClientId(), receipt.getFilter());
            filters.put(entry.filter, entry);
        }
        entry.window.merge(receipt);
        entry.lastPosition = lastPosition;
        bytes -= entry.bytes;
        entry.bytes = entry.window.bytes(entry.clientId, entry.filter);
        bytes += entry.bytes;
        all.remove(entry);
        all.add(entry);
        if (record == 0) {
            unpersisted.add(entry);
        } else {
            archive.drop(entry.record);
            entry.record = record;
        }
        while (bytes > maxBytes) {
            remove(all.iterator().next());
            evicted.increment();
        }
    }

    boolean has(String clientId, Stored message) {
        FilterMap<Entry> filters = clients.get(clientId);
        for (Entry entry : filters == null ? List.<Entry>of() : filters.matching(message.topic)) {
            if (message.number <= entry.lastPosition
                    && entry.window.contains(message.messageNumber, message.createdMillis)) {
                return true;
            }
        }
        return false;
    }

    /** Writes the receipts that have changed. Those for which the archive has no room are tried again next time. */
    void persist() {
        unpersisted.removeIf(entry -> {
            long record = archive.isOpen() ? archive.keep(entry.window.toProto(entry.clientId, entry.filter, 0)) : 0;
            if (record != 0) {
                archive.drop(entry.record);
                entry.record = record;
            }
            return record != 0 || !archive.isOpen();
        });
    }

    /** Removes the receipts that cover only messages before a position. */
    void forgetBefore(long position) {
        all.stream().takeWhile(entry -> entry.lastPosition < position).toList().forEach(this::remove);
    }

    private void remove(Entry entry) {
        all.remove(entry);
        unpersisted.remove(entry);
        bytes -= entry.bytes;
        archive.drop(entry.record);
        clients.computeIfPresent(entry.clientId, (id, filters) -> {
            filters.remove(entry.filter);
            return filters.isEmpty() ? null : filters;
        });
    }

    List<ReceiptProto> export() {
        return all.stream()
                .map(entry -> entry.window.toProto(entry.clientId, entry.filter, 0))
                .toList();
    }
}
