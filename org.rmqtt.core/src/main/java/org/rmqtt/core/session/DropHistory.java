package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.DropView;

/**
 * The drops of sessions that have ended or left this node, and all drops of earlier processes. When it is full, the cause that uses most memory loses its oldest record, so
 * that frequent causes do not displace rare ones. Thread-safe.
 */
public final class DropHistory {
    private static final long MAX_BYTES = 2 << 20;
    private static final int RECORD_BYTES = 160;

    private final Map<DropCause, Records> byCause = new EnumMap<>(DropCause.class);
    private long bytes;
    private final AtomicBoolean isChanged = new AtomicBoolean();

    /** The drops of one client that have one cause. */
    record Row(String clientId, DropCause cause, DropTally tally) {}

    private static final class Records {
        /** The oldest first. */
        final Map<String, DropTally> byClient = new LinkedHashMap<>();

        long bytes;
    }

    /** Records that a client may have lost messages whose number is unknown. */
    public void addUncounted(String clientId, DropCause cause, long nowMillis) {
        add(clientId, cause, new DropTally(0, null, nowMillis));
    }

    synchronized void add(String clientId, DropCause cause, DropTally more) {
        Records records = byCause.computeIfAbsent(cause, any -> new Records());
        DropTally before = remove(records, clientId);
        DropTally sum = before == null ? more : before.plus(more);
        records.byClient.put(clientId, sum);
        charge(records, weight(clientId, sum));
        while (bytes > MAX_BYTES) {
            Records largest = Collections.max(byCause.values(), Comparator.comparingLong(each -> each.bytes));
            remove(largest, largest.byClient.keySet().iterator().next());
        }
        markChanged();
    }

    /** Notes a drop, which may be that of a current session. */
    void markChanged() {
        if (!isChanged.get()) {
            isChanged.set(true);
        }
    }

    /** Whether there has been a drop since the last call. */
    boolean pollChanged() {
        return isChanged.getAndSet(false);
    }

    /** All records; those of one cause with the oldest first. */
    synchronized List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        byCause.forEach((cause, records) ->
                records.byClient.forEach((clientId, tally) -> rows.add(new Row(clientId, cause, tally))));
        return rows;
    }

    private @Nullable DropTally remove(Records records, String clientId) {
        DropTally removed = records.byClient.remove(clientId);
        if (removed != null) {
            charge(records, -weight(clientId, removed));
        }
        return removed;
    }

    private void charge(Records records, long change) {
        records.bytes += change;
        bytes += change;
    }

    private static long weight(String clientId, DropTally tally) {
        String topic = tally.lastTopic();
        String key = tally.lastKey();
        return RECORD_BYTES
                + 2L * (clientId.length() + (topic == null ? 0 : topic.length()) + (key == null ? 0 : key.length()));
    }

    /** The drops of a client's earlier sessions, plus the given ones of its current session. */
    Optional<DropView> view(String clientId, Map<DropCause, DropTally> current) {
        Map<DropCause, DropTally> all = talliesOf(clientId);
        current.forEach((cause, tally) -> all.merge(cause, tally, DropTally::plus));
        return all.isEmpty() ? Optional.empty() : Optional.of(DropTally.view(clientId, all));
    }

    private synchronized Map<DropCause, DropTally> talliesOf(String clientId) {
        Map<DropCause, DropTally> all = new EnumMap<>(DropCause.class);
        byCause.forEach((cause, records) ->
                Optional.ofNullable(records.byClient.get(clientId)).ifPresent(tally -> all.put(cause, tally)));
        return all;
    }

    /** Of the clients with a drop since some time, those that have lost most. Not on a loop. */
    List<DropView> largest(long sinceMillis, int limit) {
        return clientsSince(sinceMillis).stream()
                .distinct()
                .flatMap(clientId -> view(clientId, Map.of()).stream())
                .sorted(Comparator.comparingLong(DropView::total).reversed())
                .limit(limit)
                .toList();
    }

    private synchronized List<String> clientsSince(long millis) {
        List<String> clients = new ArrayList<>();
        for (Records records : byCause.values()) {
            records.byClient.forEach((clientId, tally) -> {
                if (tally.lastMillis() >= millis) {
                    clients.add(clientId);
                }
            });
        }
        return clients;
    }
}
