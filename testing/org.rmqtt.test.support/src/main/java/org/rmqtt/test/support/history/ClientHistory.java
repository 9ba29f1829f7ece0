package org.rmqtt.test.support.history;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What one client has sent and received. All histories of a run have their times in milliseconds of one clock.
 *
 * @param retainsQos2State whether it remembers unreleased packet identifiers when it reconnects
 * @param session the number of its current session; it increases whenever a session has ended, or may have
 * @param connections all attempts to connect, in order
 * @param subscriptions either only shared or only non-shared ones
 */
public record ClientHistory(
        String id,
        Persistence persistence,
        boolean retainsQos2State,
        int session,
        List<Connection> connections,
        List<Subscription> subscriptions,
        List<Publication> publications,
        List<Delivery> deliveries) {
    /** The time of an event that has not happened. A duration can be added to it without overflow. */
    public static final long NEVER = Long.MAX_VALUE / 2;

    /** How long a session lasts. */
    public enum Persistence {
        /** As long as its connection. */
        CLEAN,
        /** It may expire within the run. */
        EXPIRING,
        /** Longer than the run. */
        DURABLE
    }

    /** An attempt to connect; {@code acceptedMillis} is the time of a successful CONNACK. */
    public record Connection(
            long node, int session, boolean sessionPresent, long startMillis, long acceptedMillis, long endMillis) {
        /** Whether a successful CONNACK has arrived. */
        public boolean isAccepted() {
            return acceptedMillis != NEVER;
        }
    }

    /** A subscription in one session; {@code sessionGoneMillis} is the time of the next CONNACK with Session Present 0. */
    public record Subscription(
            Predicate<String> filter,
            boolean isShared,
            int qos,
            int session,
            long subscribeMillis,
            long subAckMillis,
            long unsubscribeMillis,
            long unsubAckMillis,
            long sessionGoneMillis) {}

    /** How a message reaches its subscribers. */
    public enum Kind {
        ORDINARY,
        DELAYED,
        RETAINED,
        WILL
    }

    /** A message as a subscriber sees it. Its text is unique in the run, and {@code length} is the size of its payload. */
    public record Message(Kind kind, String topic, String text, int length, int qos) {}

    /** What may happen to a publication, apart from its acknowledgement. */
    public enum Flag {
        /** It was sent on more than one connection. */
        RETRANSMITTED,
        /** A broker has answered with an error. */
        REFUSED,
        /** A broker may have refused it on a connection that ended before the answer arrived. */
        POSSIBLY_REFUSED
    }

    /**
     * A message that a client has sent.
     *
     * @param sequence its position among the publications of its publisher
     * @param connection the index of the connection on which it was first sent
     * @param lifetimeMillis its Message Expiry Interval, or {@link #NEVER} if it cannot expire within the run
     * @param lastReadMillis when a broker last read it
     */
    public record Publication(
            Message message,
            String publisher,
            int sequence,
            int connection,
            long lifetimeMillis,
            long sentMillis,
            long lastReadMillis,
            long acknowledgedMillis,
            long acknowledgingNode,
            Set<Flag> flags) {
        /** Whether a PUBACK or PUBREC without an error has arrived. */
        public boolean isAcknowledged() {
            return acknowledgedMillis != NEVER;
        }

        boolean mayExpire() {
            return lifetimeMillis != NEVER;
        }

        boolean is(Flag flag) {
            return flags.contains(flag);
        }
    }

    /** A message that a client has passed to its application; {@code connection} is an index. */
    public record Delivery(Message message, int connection, int packetId, boolean dup, long millis) {}

    boolean isClean() {
        return persistence == Persistence.CLEAN;
    }

    boolean isDurable() {
        return persistence == Persistence.DURABLE;
    }

    /** A run has at most one shared group. */
    boolean isGroupMember() {
        return subscriptions.stream().anyMatch(Subscription::isShared);
    }

    /** The connection on which a message has arrived. */
    public Connection connectionOf(Delivery delivery) {
        return connections.get(delivery.connection());
    }

    /** The connection with which a session has begun. */
    public Connection firstConnectionOf(int number) {
        return connections.stream()
                .filter(each -> each.isAccepted() && each.session() == number)
                .findFirst()
                .orElseThrow();
    }
}
