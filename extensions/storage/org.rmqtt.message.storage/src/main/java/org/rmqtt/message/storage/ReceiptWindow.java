package org.rmqtt.message.storage;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.rmqtt.wire.ReceiptProto;

/**
 * The messages of one node that a client has received through one filter: all up to a watermark, and a list of the newest ones. The list is
 * needed because the messages of different publishers arrive in only roughly the order of their creation. All times are those of the
 * publishing node, so no two clocks are compared. Not thread-safe.
 */
final class ReceiptWindow {
    static final int MAX_LISTED = 1024;
    static final long LISTED_MILLIS = 1000;

    private static final int BASE_BYTES = 400;
    private static final int ENTRY_BYTES = 96;

    private final Map<Long, Long> createdByNumber = new LinkedHashMap<>(2);
    private long watermarkMillis;

    void add(long number, long createdMillis) {
        if (createdMillis > watermarkMillis) {
            createdByNumber.put(number, createdMillis);
        }
        for (Iterator<Long> oldest = createdByNumber.values().iterator(); oldest.hasNext(); ) {
            long created = oldest.next();
            if (createdByNumber.size() <= MAX_LISTED && created >= createdMillis - LISTED_MILLIS) {
                return;
            }
            watermarkMillis = Math.max(watermarkMillis, created);
            oldest.remove();
        }
    }

    /** Adds the content of a receipt. Receipts may be repeated, and may arrive in any order. */
    void merge(ReceiptProto receipt) {
        watermarkMillis = Math.max(watermarkMillis, receipt.getWatermarkMillis());
        for (int i = 0; i < Math.min(receipt.getNumbersCount(), receipt.getCreatedOffsetsCount()); i++) {
            add(receipt.getNumbers(i), receipt.getWatermarkMillis() + receipt.getCreatedOffsets(i));
        }
    }

    boolean contains(long number, long createdMillis) {
        return createdMillis <= watermarkMillis || createdByNumber.containsKey(number);
    }

    ReceiptProto toProto(String clientId, String filter, long node) {
        ReceiptProto.Builder receipt = ReceiptProto.newBuilder()
                .setClientId(clientId)
                .setFilter(filter)
                .setNode(node)
                .setWatermarkMillis(watermarkMillis);
        createdByNumber.forEach(
                (number, created) -> receipt.addNumbers(number).addCreatedOffsets(created - watermarkMillis));
        return receipt.build();
    }

    /** The estimated heap size, with its keys and the entry that holds it. */
    long bytes(String clientId, String filter) {
        return BASE_BYTES + clientId.length() + filter.length() + (long) createdByNumber.size() * ENTRY_BYTES;
    }
}
