package org.rmqtt.session.storage.redis;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.Protocol;

/** Finds out whether the primary has a replica that a failover could promote, and waits for it with {@code WAIT}. Used by one thread. */
final class Replicas {
    /** As {@code minReplicas}: one replica if the primary has one. */
    static final int AUTO = -1;

    private static final Logger LOG = LoggerFactory.getLogger(Replicas.class);
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** With its default settings, Sentinel does not promote a replica that has been disconnected for longer. */
    private static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final Pattern ONLINE = Pattern.compile("(?m)^slave\\d+:.*state=online");
    private static final Pattern REPLICATION_ID = Pattern.compile("master_replid:(\\w+)");

    private final RedisLink link;
    private final int minReplicas;
    private final int waitMillis;
    private int required;
    private int connection = -1;
    private long refreshNanos;
    private boolean isCluster;
    private boolean isWaitDenied;

    /** The replication id of the standalone primary that last had a replica, which changes in a failover; empty if none had. */
    private String replicatedId = "";

    private long replicatedNanos;

    /** The timeout is that of a response; 0 for none. */
    Replicas(RedisLink link, int minReplicas, int timeoutMillis) {
        this.link = link;
        this.minReplicas = minReplicas;
        waitMillis = timeoutMillis == 0 ? 1000 : Math.max(1, Math.min(1000, timeoutMillis / 2));
    }

    /** Whether the operator has set the number, so that nothing less will do. */
    boolean isStrict() {
        return minReplicas != AUTO;
    }

    /** How many replicas must have a write. The link is connected, and has no reply outstanding. */
    int required() throws IOException {
        boolean isNew = connection != link.connections();
        if (isNew || System.nanoTime() - refreshNanos > REFRESH_NANOS) {
            List<ClusterNode> nodes = isNew || isCluster ? link.learnCluster() : List.of();
            isCluster = !nodes.isEmpty();
            isWaitDenied &= !isNew;
            required = isStrict() ? minReplicas : (isCluster ? hasReplica(nodes) : hadReplica()) ? 1 : 0;
            connection = link.connections();
            refreshNanos = System.nanoTime();
        }
        return isWaitDenied ? 0 : required;
    }

    private static boolean hasReplica(List<ClusterNode> nodes) {
        return nodes.stream()
                .filter(node -> node.flags().contains("myself"))
                .anyMatch(primary -> nodes.stream()
                        .anyMatch(node -> node.isAlive() && node.primaryId().equals(primary.id())));
    }

    /** A standalone primary lists only the replicas that are connected. */
    private boolean hadReplica() throws IOException {
        String info = link.query(Protocol.Command.INFO, "replication").orElse("");
        Matcher id = REPLICATION_ID.matcher(info);
        String currentId = id.find() ? id.group(1) : "unknown";
        if (ONLINE.matcher(info).find()) {
            replicatedId = currentId;
            replicatedNanos = System.nanoTime();
        }
        return currentId.equals(replicatedId) && System.nanoTime() - replicatedNanos < FORGET_NANOS;
    }

    /**
     * Whether the required replicas have all writes of this connection.
     *
     * @param isPatient false to return at once
     */
    boolean await(boolean isPatient) throws IOException {
        String acknowledged = link.query(
                        Protocol.Command.WAIT, Integer.toString(required), Integer.toString(isPatient ? waitMillis : 1))
                .orElse("");
        if (!acknowledged.isEmpty()) {
            return Long.parseLong(acknowledged) >= required;
        }
        if (isStrict()) {
            throw new IOException("Redis denies the WAIT command, which min_replicas needs");
        }
        LOG.warn("Redis denies the WAIT command, so a failover can lose acknowledged messages");
        isWaitDenied = true;
        return true;
    }
}
