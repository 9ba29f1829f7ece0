package org.rmqtt.core.session;

import org.rmqtt.core.env.Environment;

/**
 * The retry interval of an MQTT 3 connection, from its first retransmission until nothing is in flight. Confined to the session's loop.
 *
 * <p>The interval doubles with each retransmission of a message. If the client was silent, later messages inherit that interval (Karn's
 * algorithm), or a client that needs longer than the interval for each message would get all of them twice.
 */
final class RetryBackoff {
    private static final int MAX_JITTER_PERCENT = 25;
    private static final int MAX_DOUBLINGS = 4;

    /** The same for all messages, so that they stay in order. */
    private final int jitterPercent;

    private int inheritedDoublings;

    RetryBackoff(Environment env) {
        this.jitterPercent = env.randomInt(MAX_JITTER_PERCENT + 1);
    }

    long intervalMillis(long baseMillis, Inflight inflight, boolean isPassedOver) {
        int doublings = isPassedOver ? inflight.doublings : Math.max(inflight.doublings, inheritedDoublings);
        return doublings == 0 ? baseMillis : (baseMillis << doublings) * (100 + jitterPercent) / 100;
    }

    void retransmitted(Inflight inflight) {
        inflight.doublings = (byte) Math.min(MAX_DOUBLINGS, inflight.doublings + 1);
    }

    /** Messages were retransmitted that the client has not passed over. */
    void clientWasSilent() {
        inheritedDoublings = Math.min(MAX_DOUBLINGS, inheritedDoublings + 1);
    }
}
