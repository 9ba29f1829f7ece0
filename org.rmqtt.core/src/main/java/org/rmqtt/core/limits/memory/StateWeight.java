package org.rmqtt.core.limits.memory;

import org.jetbrains.annotations.Nullable;

/**
 * The heap that client state is charged, in bytes. The sizes are rounded up from class histograms of Java 25.
 *
 * <p>A node that joins a cluster or installs a snapshot holds the replicated state and its routing table twice for a moment. Both are
 * charged 1.5 times their size, and the heap outside the budget absorbs the rest of that peak.
 */
public final class StateWeight {

    /** A session on its node, without a connection. */
    public static final int SESSION = 1400;

    /** One level of a filter that no other filter has. */
    public static final int FILTER_LEVEL = withCopy(64);

    /** The subscriber lists of a filter that has more than one subscriber. */
    public static final int SUBSCRIBER_LISTS = withCopy(200);

    /** A record of the journal, unless it is one of {@linkplain #packedRecords many in an inbox}. */
    public static final int JOURNAL_RECORD = 40;

    /** The Raft server with its cache of log segments. */
    public static final int RAFT_SERVER = 24 << 20;

    /**
     * A persistent session in a Raft cluster, on every node: the place of its inbox, and a share of its replicas and of the sessions that
     * the survivors of a failure take over.
     */
    public static final int REPLICATED_SESSION = 800;

    private static final int CONNECTION = 1700;

    /** The entry of a connection in {@code Presence}: its number, a map node and a share of the table. */
    private static final int PRESENCE = 64;

    private static final int TLS = 2000;
    private static final int CLIENT = 300;

    /** The object and the array around the stored form of a last CONNECT. */
    private static final int LAST_CONNECT = 36;

    /** The expiry of a persistent session, and its replica or its journal entry. */
    private static final int PERSISTENCE = 400;

    private static final int SUBSCRIPTION = 138;
    private static final int GROUP_MEMBER = 400;

    /** A map entry with a string, as a broadcast cluster has for each client and filter. */
    private static final int ANNOUNCEMENT = 140;

    private StateWeight() {}

    private static int withCopy(int bytes) {
        return bytes + bytes / 2;
    }

    /**
     * The index of an inbox's records, by the measured size of its table. The session's queue and the scan of the next start have packed
     * columns of their own, for which it is charged twice, and a byte for each record.
     */
    public static long packedRecords(int count, long tableBytes) {
        return count + 2 * tableBytes;
    }

    /** What an index of this weight is charged. In a Raft cluster, a survivor of a failure takes on more replicas. */
    public static long index(long weight, boolean isReplicated) {
        return isReplicated ? weight + weight * 2 / 5 : weight;
    }

    /** What every node of a Raft cluster holds of a client, without its subscriptions. */
    public static int client(String clientId, boolean isPersistent, int willBytes) {
        return withCopy(CLIENT + characters(clientId) + willBytes) + (isPersistent ? PERSISTENCE : 0);
    }

    /** What every node holds of the last CONNECT of a persistent session, by the size of its stored form. */
    public static int lastConnect(int storedBytes) {
        return storedBytes == 0 ? 0 : withCopy(LAST_CONNECT + storedBytes);
    }

    /** The names that a session holds for its last connection. */
    public static int identity(String clientId, @Nullable String username) {
        return 2 * (characters(clientId) + (username == null ? 0 : characters(username)));
    }

    /** An accepted connection. The name of a listener begins with its kind. */
    public static int connection(String listener) {
        boolean isTls = listener.startsWith("tls.") || listener.startsWith("wss.") || listener.startsWith("quic.");
        return CONNECTION + PRESENCE + (isTls ? TLS : 0);
    }

    /** A subscription without the levels of its filter. */
    public static int subscription(String filter) {
        // a filter with a prefix is also stored in parts
        boolean hasPrefix = filter.startsWith("$");
        return withCopy(SUBSCRIPTION
                + characters(filter) * (hasPrefix ? 3 : 1)
                + (filter.startsWith("$share/") || filter.startsWith("$queue/") ? GROUP_MEMBER : 0));
    }

    /** The most that a subscription adds: that is when its filter shares no level with another one. */
    public static int newSubscription(String filter) {
        int levels = 1;
        for (int i = filter.indexOf('/'); i >= 0; i = filter.indexOf('/', i + 1)) {
            levels++;
        }
        return subscription(filter) + Math.max(levels * FILTER_LEVEL, SUBSCRIBER_LISTS);
    }

    /** A client id or a filter that is announced in a broadcast cluster. */
    public static int announcement(String name) {
        return ANNOUNCEMENT + characters(name);
    }

    /** The JVM stores a string in one byte per character if all of them are in Latin-1. */
    private static int characters(String string) {
        for (int i = 0; i < string.length(); i++) {
            if (string.charAt(i) > 0xFF) {
                return 2 * string.length();
            }
        }
        return string.length();
    }
}
