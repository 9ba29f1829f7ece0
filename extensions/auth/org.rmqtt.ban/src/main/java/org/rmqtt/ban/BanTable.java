package org.rmqtt.ban;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.rmqtt.api.access.Ban;
import org.rmqtt.api.access.FlappingBans;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Network;

/** The bans that a node knows. One thread changes it; {@link #bars} and {@link #inForce} are for any, and do not wait. */
final class BanTable {
    static final int MAX_BYTES = 32 << 20;
    static final int BUCKETS = 128;

    /** For how long a node may be away without bringing back what has been lifted meanwhile. */
    private static final long REMEMBER_MILLIS = TimeUnit.DAYS.toMillis(90);

    private final Map<Key, BanRecord> records = new ConcurrentHashMap<>();

    /** How many networks there are of each number of bits. */
    private final Map<Integer, Integer> sizes = new ConcurrentHashMap<>();

    private final long[] digests = new long[BUCKETS];
    private int bytes;

    /** The value is a text, or a {@link Network}. */
    private record Key(Ban.Kind kind, Object value) {
        static Key of(Ban ban) {
            return new Key(ban.kind(), ban.kind() == Ban.Kind.IPADDR ? Network.parse(ban.value()) : ban.value());
        }
    }

    /** Whether a client is banned. */
    boolean bars(ClientInfo client, long nowMillis) {
        return matches(client, ban -> ban.untilMillis() > nowMillis);
    }

    /** Whether an operator has banned a client. */
    boolean barsManually(ClientInfo client, long nowMillis) {
        return matches(client, ban -> ban.untilMillis() > nowMillis && !BanRules.isAutomatic(ban));
    }

    /** Whether a ban also closes the connection that a client has. */
    boolean disconnects(ClientInfo client, long nowMillis) {
        return LinkIds.isLink(client.clientId())
                ? barsManually(client, nowMillis)
                : matches(client, ban -> ban.untilMillis() > nowMillis && disconnects(ban));
    }

    static boolean disconnects(Ban ban) {
        return !ban.reason().startsWith(FlappingBans.REASON);
    }

    private boolean matches(ClientInfo client, Predicate<Ban> applies) {
        if (records.isEmpty()) {
            return false;
        }
        InetAddress address = client.address();
        for (int bits : sizes.keySet()) {
            if (bits <= Network.bitsOf(address) && has(new Key(Ban.Kind.IPADDR, new Network(address, bits)), applies)) {
                return true;
            }
        }
        return has(new Key(Ban.Kind.CLIENTID, client.clientId()), applies)
                || has(new Key(Ban.Kind.USERNAME, client.username()), applies);
    }

    /** Whether the value of a ban is banned already. */
    boolean holds(Ban ban, long nowMillis) {
        return find(ban, nowMillis).isPresent();
    }

    /** The active ban with the kind and value of another. */
    Optional<Ban> find(Ban like, long nowMillis) {
        return Optional.ofNullable(records.get(Key.of(like)))
                .map(BanRecord::ban)
                .filter(ban -> ban.untilMillis() > nowMillis);
    }

    private boolean has(Key key, Predicate<Ban> applies) {
        BanRecord found = records.get(key);
        return found != null && applies.test(found.ban());
    }

    Stream<BanRecord> inForce(long nowMillis) {
        return records.values().stream().filter(each -> each.ban().untilMillis() > nowMillis);
    }

    Collection<BanRecord> all() {
        return records.values();
    }

    /** The record that puts a ban in the place of what there is. */
    BanRecord next(Ban ban, long nowMillis) {
        BanRecord before = records.getOrDefault(Key.of(ban), new BanRecord(ban, 0, 0));
        long keepMillis = Math.min(before.keepMillis(), Math.max(nowMillis, before.stamp()) + REMEMBER_MILLIS);
        boolean replacesLonger = before.keepMillis() > Math.min(before.ban().untilMillis(), ban.untilMillis());
        if (replacesLonger && ban.untilMillis() != Ban.FOR_EVER) {
            keepMillis = Math.max(keepMillis, ban.untilMillis() + 1);
        }
        // what grants access follows only the record that this node has seen, and loses against any concurrent ban
        long stamp = shortens(ban, nowMillis) ? before.stamp() + 1 : Math.max(nowMillis, before.stamp() + 2);
        return new BanRecord(ban, stamp, Math.max(ban.untilMillis(), keepMillis));
    }

    /** Whether a ban would end the active one of its value earlier, which grants access. */
    boolean shortens(Ban ban, long nowMillis) {
        return find(ban, nowMillis)
                .filter(active -> active.untilMillis() > ban.untilMillis())
                .isPresent();
    }

    /**
     * The record to put for one from another node; empty if nothing changes. The later record wins, unless it would shorten a ban that
     * its author did not know. That ban then gets a later stamp, so that nodes of earlier releases adopt it too.
     */
    Optional<BanRecord> merge(BanRecord record, long nowMillis) {
        BanRecord before = records.get(Key.of(record.ban()));
        if (before == null) {
            return Optional.of(record).filter(unknown -> unknown.keepMillis() > nowMillis);
        }
        BanRecord later = record.isAfter(before) ? record : before;
        BanRecord earlier = record.isAfter(before) ? before : record;
        boolean isShortened =
                earlier.ban().untilMillis() > Math.max(nowMillis, later.ban().untilMillis());
        BanRecord winner = isShortened && !hasReplaced(later, earlier)
                ? new BanRecord(earlier.ban(), later.stamp() + 1, earlier.keepMillis())
                : later;
        return Optional.of(winner).filter(merged -> !merged.equals(before));
    }

    /** A record that has replaced a longer ban is remembered beyond its own end, for as long as that ban could return. */
    private static boolean hasReplaced(BanRecord later, BanRecord earlier) {
        return later.keepMillis() > later.ban().untilMillis()
                && later.keepMillis() >= Math.min(earlier.ban().untilMillis(), earlier.stamp() + REMEMBER_MILLIS);
    }

    /** Takes a record, unless it is of another value and the table would have more than so many bytes. */
    boolean put(BanRecord record, int maxBytes) {
        Key key = Key.of(record.ban());
        if (!records.containsKey(key) && bytes + record.bytes() > maxBytes) {
            return false;
        }
        count(key, record, 1);
        BanRecord before = records.put(key, record);
        if (before != null) {
            count(key, before, -1);
        }
        return true;
    }

    /** Forgets what need not be remembered any more. */
    void sweep(long nowMillis) {
        records.forEach((key, record) -> {
            if (record.keepMillis() <= nowMillis) {
                records.remove(key);
                count(key, record, -1);
            }
        });
    }

    private void count(Key key, BanRecord record, int sign) {
        bytes += sign * record.bytes();
        CRC32C sum = new CRC32C();
        sum.update(record.line().getBytes(UTF_8));
        digests[bucket(record)] += sign * sum.getValue();
        if (key.value instanceof Network network) {
            sizes.merge(network.bits(), sign, (a, b) -> a + b == 0 ? null : a + b);
        }
    }

    private static int bucket(BanRecord record) {
        return Math.floorMod(record.ban().value().hashCode(), BUCKETS);
    }

    /** A sum for each bucket of values. */
    long[] digests() {
        return digests.clone();
    }

    /** The records of those buckets of which another node has other sums. */
    List<BanRecord> differing(long[] others) {
        return Arrays.equals(others, digests)
                ? List.of()
                : records.values().stream()
                        .filter(each -> others[bucket(each)] != digests[bucket(each)])
                        .toList();
    }
}
