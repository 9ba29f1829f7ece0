package org.rmqtt.state;

import java.util.List;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.packet.Will;

/**
 * Everything that may change the shared state of the broker. A command says all that is needed: times are wall clock
 * milliseconds read by the node that submits it, never by the one that applies it. Each is idempotent by content, so that
 * a submit whose outcome is unknown can be repeated.
 */
public sealed interface Command {

    /** A command of one node; refused unless that incarnation of the node is up (fencing). */
    sealed interface FromNode extends Command {
        /** Who submits. */
        NodeRef origin();
    }

    /** A command that says when it was submitted, wall clock milliseconds; state time never runs backwards. */
    sealed interface Timed extends Command {
        /** When. */
        long timeMillis();
    }

    /** A command for one client's session; refused unless the epoch equals the record's. */
    sealed interface ForClient extends FromNode {
        /** The client. */
        String clientId();

        /** The epoch at which the submitting node claimed the client. */
        long epoch();
    }

    /**
     * A node in one of its lives.
     *
     * @param id the node id
     * @param incarnation the log index of its {@link NodeUp}
     */
    record NodeRef(long id, long incarnation) {
        // The generated methods are slow until C2 has compiled them, and a failover calls these for each session.
        @Override
        public boolean equals(Object other) {
            return other instanceof NodeRef node && id == node.id && incarnation == node.incarnation;
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(id) + Long.hashCode(incarnation);
        }
    }

    /**
     * A node has come up. Its incarnation is the index at which this is applied; what an older incarnation still held and
     * nobody adopted is dropped.
     *
     * @param nodeId the node id
     * @param instance a random number of this process, which makes a repeated submit recognisable
     * @param minLevel the lowest level of commands that its binary understands
     * @param maxLevel the highest
     * @param timeMillis when
     * @param store a number that names what the node keeps sessions in; another one than before has none of them. 0 if the
     *     node keeps none
     * @param zone its availability zone, or empty
     */
    record NodeUp(long nodeId, long instance, int minLevel, int maxLevel, long timeMillis, long store, String zone)
            implements Timed {
        /** A node without a zone. */
        public NodeUp(long nodeId, long instance, int minLevel, int maxLevel, long timeMillis, long store) {
            this(nodeId, instance, minLevel, maxLevel, timeMillis, store, "");
        }

        /** A node that keeps no sessions for others. */
        public NodeUp(long nodeId, long instance, int minLevel, int maxLevel, long timeMillis) {
            this(nodeId, instance, minLevel, maxLevel, timeMillis, 0);
        }
    }

    /** The zone of a running node has changed; an empty one removes it. */
    record SetZone(NodeRef origin, String zone) implements FromNode {}

    /** A node is declared dead: its clean sessions end, its persistent ones are adopted by nodes that are up. */
    record NodeDown(NodeRef node, long timeMillis) implements Timed {}

    /**
     * A node leaves by plan and hands its sessions over.
     *
     * @param detach it goes on alone (its cluster plug-in stops): its connected sessions leave the shared state without a
     *     will, only the others are handed over
     */
    record NodeLeft(NodeRef node, boolean detach, long timeMillis) implements Timed {}

    /**
     * A client has connected: its id belongs to the node from this index on, and the index is the epoch. A later claim
     * wins [MQTT-3.1.4-2].
     *
     * @param origin who submits
     * @param clientId the client
     * @param connectionId names the connection on its node; the same claim again gets the same epoch again
     * @param cleanStart the old session, if any, ends in this very step
     * @param expirySeconds the session expiry interval that applies when the connection ends; 0xFFFFFFFF never expires
     * @param will the will of this connection, or null
     * @param maxQueue how many messages may wait for the client, on whatever node
     * @param timeMillis when
     * @param silent nodes that the submitter does not hear: if it keeps a copy of the inbox itself, theirs count no longer
     * @param claimant who the client is
     * @param seenIndex the claim is refused if the client has been claimed after this index; 0 makes it unconditional
     * @param lastConnect what operators see of this CONNECT
     * @param connectionNumber the lowest {@link ClientRecord#connectionNumber} that the connection may get; with 0 it gets none
     */
    record Claim(
            NodeRef origin,
            String clientId,
            long connectionId,
            boolean cleanStart,
            long expirySeconds,
            Will will,
            int maxQueue,
            long timeMillis,
            List<Long> silent,
            Claimant claimant,
            long seenIndex,
            LastConnect lastConnect,
            long connectionNumber)
            implements FromNode, Timed {
        /** A claim of a node that hears all others, which leaves the ownership of the session as it is. */
        public Claim(
                NodeRef origin,
                String clientId,
                long connectionId,
                boolean cleanStart,
                long expirySeconds,
                Will will,
                int maxQueue,
                long timeMillis) {
            this(
                    origin,
                    clientId,
                    connectionId,
                    cleanStart,
                    expirySeconds,
                    will,
                    maxQueue,
                    timeMillis,
                    List.of(),
                    Claimant.NONE,
                    0,
                    LastConnect.NONE,
                    0);
        }
    }

    /**
     * All filters of one SUBSCRIBE.
     *
     * @param number grows with each Subscribe and Unsubscribe of the epoch; a repeated number is not applied again
     * @param report the submitter waits until every node has applied this
     */
    record Subscribe(NodeRef origin, String clientId, long epoch, long number, List<Filter> filters, boolean report)
            implements ForClient {}

    /** One filter of a {@link Subscribe}. */
    record Filter(TopicFilter filter, SubscriptionOptions options) {}

    /** All filters of one UNSUBSCRIBE, by their texts. */
    record Unsubscribe(NodeRef origin, String clientId, long epoch, long number, List<String> filters)
            implements ForClient {}

    /**
     * The connection of a client has ended; with an expiry of 0 the session ends too.
     *
     * @param expirySeconds the session expiry interval, which a DISCONNECT may have changed
     * @param sendWill false after a normal DISCONNECT [MQTT-3.14.4-3]
     */
    record Disconnected(
            NodeRef origin, String clientId, long epoch, long expirySeconds, boolean sendWill, long timeMillis)
            implements ForClient, Timed {}

    /**
     * A session that began without this log: its node joins, or comes back after it was declared down. It takes the client
     * if nobody has it, or if it has a connection and the one that has it has none or an older one; subscriptions are
     * joined, and a limit does not keep them out.
     *
     * @param connectionId names the connection or the session on its node; the same import again gets the same reply again
     * @param online whether it has a connection
     * @param sinceMillis since when it has been connected, or not
     * @param will the will of the connection, or the one that waits for its delay, or null
     * @param willDueMillis when the will of a session without a connection is due
     * @param filters what it subscribes to
     * @param returning the node was declared down while it had this connection, so its will may have been sent
     * @param maxQueue as in {@link Claim}
     * @param ownership which identity holds the session
     * @param lastConnect as in {@link Claim}
     * @param connectionNumber the number of the connection, or 0; that of a returning node gets a higher one
     */
    record Import(
            NodeRef origin,
            String clientId,
            long connectionId,
            boolean online,
            long sinceMillis,
            long expirySeconds,
            Will will,
            long willDueMillis,
            List<Filter> filters,
            boolean returning,
            int maxQueue,
            long timeMillis,
            Ownership ownership,
            LastConnect lastConnect,
            long connectionNumber)
            implements FromNode, Timed {}

    /** A session ends because an operator says so, or because a full store evicts it. */
    record Terminated(NodeRef origin, String clientId, long epoch, long timeMillis) implements ForClient, Timed {
        /** A time in the past has no effect on the state, so earlier releases apply an eviction too, and report it as a deletion. */
        private static final long EVICTION_TIME = -1;

        /** Evicts an offline session. The epoch protects a client that has reconnected meanwhile. */
        public static Terminated eviction(NodeRef origin, String clientId, long epoch) {
            return new Terminated(origin, clientId, epoch, EVICTION_TIME);
        }

        boolean isEviction() {
            return timeMillis == EVICTION_TIME;
        }
    }

    /** The expiry obligation of a session has come due. */
    record Expired(NodeRef origin, String clientId, long epoch, long timeMillis) implements ForClient, Timed {}

    /** An obligation has been carried out. */
    record Done(NodeRef origin, long obligationId) implements FromNode {}

    /**
     * An inbox at the configuration that the submitter knows. A command leaves out those that have another one by now, so
     * whoever submitted it looks at the state afterwards.
     */
    record Inbox(String clientId, long configuration, long backfillUpTo) {
        /** An inbox whose new replicas lack nothing; otherwise they may lack entries up to {@code backfillUpTo}. */
        public Inbox(String clientId, long configuration) {
            this(clientId, configuration, 0);
        }
    }

    /**
     * From now on these nodes keep the inboxes: a silent one is left out, one that has been filled counts. Only their
     * primary says so, and only of nodes that hold everything that is acknowledged. Refused unless all of them are up in
     * these incarnations: who has come up since has thrown away what nobody had named.
     */
    record Keep(NodeRef origin, List<NodeRef> copies, List<Inbox> inboxes) implements FromNode {}

    /**
     * A node that keeps inboxes of clients without a connection becomes their primary: the one before gives them to it, or
     * is silent and the node takes them. From level 7 on, the node needs no replica: it recovers the inbox as in a take-over.
     */
    record Promote(NodeRef origin, long to, List<Inbox> inboxes) implements FromNode {}

    /** An operator says that these nodes never come back: sessions that are kept by no other node end. */
    record GiveUp(List<Long> nodes, long timeMillis) implements Timed {}

    /** Creates a version of the cluster configuration. A repeat with the same id gets the same version. */
    record Configure(long id, String author, List<SettingsLog.Change> changes, long timeMillis) implements Timed {}

    /** From this index on commands are applied by the rules of a higher level, which every node that is up must know. */
    record SetLevel(int level) implements Command {}
}
