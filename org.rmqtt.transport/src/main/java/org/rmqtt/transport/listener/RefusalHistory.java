package org.rmqtt.transport.listener;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.RefusedClient;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.security.Network;

/**
 * The recent refusals of one listener, with one row for the repeats of a client. When it is full, it evicts the row that shares its
 * address, user name and reason with the most others, so that a scanner displaces its own rows. Thread-safe.
 */
final class RefusalHistory {
    static final int MAX_ROWS = 500;
    static final int MAX_NAME_CHARS = 128;
    static final int MAX_REASON_CHARS = 300;
    static final long TTL_MILLIS = TimeUnit.DAYS.toMillis(1);

    /** Some clients send their JWT as the user name. */
    private static final Pattern JWT = Pattern.compile("eyJ[\\w-]{8}[\\w.=-]*");

    private final LongSupplier clock;

    /** The least recently refused client is first. */
    private final Map<Key, Row> rows = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<Object, Group> groups = new HashMap<>();
    private long total;
    private long evicted;

    private record Key(
            InetAddress address,
            @Nullable String clientId,
            @Nullable String username,
            String reason) {}

    private record User(@Nullable String name) {}

    /** The rows that have the same host, the same user name, or the same reason. */
    private static final class Group {
        final Object key;
        int size;

        Group(Object key) {
            this.key = key;
        }
    }

    private final class Row {
        final Key key;
        final Group host;
        final Group user;
        final Group reason;
        final long firstMillis;
        long lastMillis;
        long count;

        Row(Key key, long nowMillis) {
            this.key = key;
            host = join(Network.ofHost(key.address()));
            user = join(new User(key.username()));
            reason = join(key.reason());
            firstMillis = nowMillis;
        }

        int similarRows() {
            return host.size + user.size + reason.size;
        }
    }

    RefusalHistory(LongSupplier clock) {
        this.clock = clock;
    }

    void add(InetAddress address, @Nullable String clientId, @Nullable String username, String reason) {
        add(new Key(address, name(withoutLinkSuffix(clientId)), name(username), sanitize(reason, MAX_REASON_CHARS)));
    }

    /** A link's control connection has another client id at each attempt. */
    private static @Nullable String withoutLinkSuffix(@Nullable String clientId) {
        if (clientId == null || !clientId.startsWith(LinkIds.PREFIX)) {
            return clientId;
        }
        int end = clientId.indexOf('/', LinkIds.PREFIX.length());
        return end < 0 ? clientId : clientId.substring(0, end);
    }

    private static @Nullable String name(@Nullable String claimed) {
        return claimed == null || claimed.isEmpty() ? null : sanitize(claimed, MAX_NAME_CHARS);
    }

    private static String sanitize(String text, int maxChars) {
        String truncated = text.length() > maxChars ? text.substring(0, maxChars) + "..." : text;
        return truncated.contains("eyJ") ? JWT.matcher(truncated).replaceAll("***") : truncated;
    }

    private synchronized void add(Key key) {
        long now = clock.getAsLong();
        expire(now);
        Row row = rows.get(key);
        if (row == null) {
            if (rows.size() == MAX_ROWS) {
                evict();
            }
            row = new Row(key, now);
            rows.put(key, row);
        }
        row.count++;
        row.lastMillis = now;
        total++;
    }

    private Row oldest() {
        return rows.values().iterator().next();
    }

    private void expire(long nowMillis) {
        while (!rows.isEmpty() && nowMillis - oldest().lastMillis > TTL_MILLIS) {
            remove(oldest());
        }
    }

    private void evict() {
        Row victim = oldest();
        for (Row row : rows.values()) {
            if (row.similarRows() > victim.similarRows()) {
                victim = row;
            }
        }
        evicted += victim.count;
        remove(victim);
    }

    private Group join(Object key) {
        Group group = groups.computeIfAbsent(key, Group::new);
        group.size++;
        return group;
    }

    private void remove(Row row) {
        rows.remove(row.key);
        for (Group group : List.of(row.host, row.user, row.reason)) {
            if (--group.size == 0) {
                groups.remove(group.key);
            }
        }
    }

    /** The most recently refused client is last. */
    synchronized List<RefusedClient> clients() {
        expire(clock.getAsLong());
        List<RefusedClient> clients = new ArrayList<>(rows.size());
        rows.forEach((key, row) -> clients.add(new RefusedClient(
                key.address(),
                key.clientId(),
                key.username(),
                key.reason(),
                row.count,
                row.firstMillis,
                row.lastMillis)));
        return clients;
    }

    synchronized long total() {
        return total;
    }

    synchronized long evicted() {
        return evicted;
    }
}
