package org.rmqtt.api.connection;

import java.time.Duration;
import org.rmqtt.api.mqtt.QoS;

/**
 * What a listener allows to the sessions of its connections: RMQTT's {@code listener.*} keys that concern sessions,
 * grouped. A connection keeps the policy with which it was accepted.
 *
 * @param access who may connect and with which name
 * @param keepAlive the bounds of Keep Alive
 * @param delivery the windows and queues towards the client
 * @param limits the largest values taken from the client
 * @param expiry lifetimes
 */
public record ConnectionPolicy(Access access, KeepAlive keepAlive, Delivery delivery, Limits limits, Expiry expiry) {

    /** The defaults of the listener keys, for tests and for a listener without settings of its own. */
    public static final ConnectionPolicy DEFAULT = new ConnectionPolicy(
            new Access(true, CertificateName.NONE, false, false),
            new KeepAlive(0, 65_535, true, 0.75),
            new Delivery(64, Integer.MAX_VALUE, 0, Duration.ofSeconds(1), Duration.ZERO),
            new Limits(65_535, QoS.EXACTLY_ONCE, 0, 0, 32, 2 << 20),
            new Expiry(Duration.ofSeconds(0xFFFF_FFFFL), Duration.ZERO, Duration.ZERO));

    /** Which part of a client certificate replaces the user name. */
    public enum CertificateName {
        /** None. */
        NONE,
        /** The common name; key {@code cert_cn_as_username}. */
        COMMON_NAME,
        /** The whole subject; key {@code cert_subject_dn_as_username}. */
        SUBJECT_DN,
        /** The whole SPIFFE ID; key {@code cert_spiffe_as_username}. */
        SPIFFE_URI,
        /** The path of the SPIFFE ID, with its leading slash. */
        SPIFFE_PATH,
        /** The last segment of that path that is not empty. */
        SPIFFE_NAME;

        /** This part of a certificate; null if the certificate lacks it. */
        public String nameIn(ClientCertificate certificate) {
            String name = switch (this) {
                case NONE -> null;
                case COMMON_NAME -> certificate.commonName();
                case SUBJECT_DN -> certificate.subject();
                case SPIFFE_URI -> certificate.spiffeId();
                case SPIFFE_PATH -> lastSegment(spiffePath(certificate)).isEmpty() ? null : spiffePath(certificate);
                case SPIFFE_NAME -> lastSegment(spiffePath(certificate));
            };
            return name == null || name.isEmpty() ? null : name;
        }

        private static String spiffePath(ClientCertificate certificate) {
            String id = certificate.spiffeId();
            int slash = id == null ? -1 : id.indexOf('/', "spiffe://".length());
            return slash < 0 ? "" : id.substring(slash);
        }

        private static String lastSegment(String path) {
            // this drops empty segments at the end
            String[] segments = path.split("/", 0);
            return segments.length == 0 ? "" : segments[segments.length - 1];
        }
    }

    /** What a client gets that uses the client id of another identity's session; key {@code session_takeover}. */
    public enum SessionTakeover {
        /** The session, if the client may have all its subscriptions and no plug-in addresses messages to it; otherwise a refusal. */
        AUTHORIZED,
        /** A refusal. */
        REFUSE,
        /** The session, without the subscriptions that the client may not have. */
        ANY
    }

    /**
     * Who may do what.
     *
     * @param allowAnonymous a client without user name may connect, and so may one whose credentials no authenticator
     *     knows. The listener resolves {@code allow_anonymous = "local"} for each connection
     * @param certificateName what of the client certificate becomes the user name
     * @param limitSubscription {@code $limit} and {@code $exclusive} filters are understood
     * @param delayedPublish {@code $delayed} topics are understood
     * @param controlCharacters topics may have control characters and non-characters, MQTT 5.0 section 1.5.4
     * @param sessionTakeover what a client gets that uses the client id of another identity
     */
    public record Access(
            boolean allowAnonymous,
            CertificateName certificateName,
            boolean limitSubscription,
            boolean delayedPublish,
            boolean controlCharacters,
            SessionTakeover sessionTakeover) {
        /** With {@link SessionTakeover#AUTHORIZED}. */
        public Access(
                boolean allowAnonymous,
                CertificateName certificateName,
                boolean limitSubscription,
                boolean delayedPublish,
                boolean controlCharacters) {
            this(
                    allowAnonymous,
                    certificateName,
                    limitSubscription,
                    delayedPublish,
                    controlCharacters,
                    SessionTakeover.AUTHORIZED);
        }

        /** Without control characters in topics. */
        public Access(
                boolean allowAnonymous,
                CertificateName certificateName,
                boolean limitSubscription,
                boolean delayedPublish) {
            this(allowAnonymous, certificateName, limitSubscription, delayedPublish, false);
        }
    }

    /**
     * Keep Alive.
     *
     * @param minSeconds the least value; MQTT 3 is refused below it, MQTT 5.0 is raised to it
     * @param maxSeconds the greatest value, likewise
     * @param allowZero whether a client may switch it off
     * @param backoff the connection is closed after keep alive × backoff × 2
     */
    public record KeepAlive(int minSeconds, int maxSeconds, boolean allowZero, double backoff) {}

    /**
     * Towards the client.
     *
     * @param maxInflight unacknowledged QoS 1 and 2 messages at a time, at least 1
     * @param maxQueueMessages messages that wait behind them; {@link Integer#MAX_VALUE} for no limit
     * @param rateBurst messages per period that leave the queue; 0 for no limit
     * @param ratePeriod the period
     * @param retryInterval after this time without progress an MQTT 3 message is sent again with DUP; zero for never
     */
    public record Delivery(
            int maxInflight, int maxQueueMessages, int rateBurst, Duration ratePeriod, Duration retryInterval) {}

    /**
     * From the client.
     *
     * @param maxClientIdLength in characters
     * @param maxQos the highest QoS granted and taken
     * @param maxTopicLevels levels of a name or filter; 0 for no limit
     * @param maxSubscriptions of one client; 0 for no limit
     * @param maxTopicAliases topic aliases from the client
     * @param maxPacketSize the largest packet in bytes
     * @param publishesPerSecond of one connection, which is not read while it is over; 0 for no limit
     * @param bytesPerSecond likewise
     */
    public record Limits(
            int maxClientIdLength,
            QoS maxQos,
            int maxTopicLevels,
            int maxSubscriptions,
            int maxTopicAliases,
            int maxPacketSize,
            int publishesPerSecond,
            long bytesPerSecond) {
        /** As fast as the client likes. */
        public Limits(
                int maxClientIdLength,
                QoS maxQos,
                int maxTopicLevels,
                int maxSubscriptions,
                int maxTopicAliases,
                int maxPacketSize) {
            this(maxClientIdLength, maxQos, maxTopicLevels, maxSubscriptions, maxTopicAliases, maxPacketSize, 0, 0);
        }
    }

    /**
     * Lifetimes.
     *
     * @param session of an MQTT 3 session with clean session 0; 0xFFFFFFFF seconds for never, as in MQTT 5.0
     * @param maxSession the most that an MQTT 5.0 client gets; zero for no cap
     * @param message of a message without one of its own; zero for none
     */
    public record Expiry(Duration session, Duration maxSession, Duration message) {}
}
