package org.rmqtt.bridge.mqtt;

import org.rmqtt.api.mqtt.QoS;

/**
 * Finds out whether a server supports QoS 2. An MQTT 3 server cannot say that it does not: it closes the connection or stays silent.
 * Not thread-safe.
 */
final class Qos2Support {
    private static final int FAILURES_TO_DOWNGRADE = 2;

    private boolean isProven;
    private int failures;

    /** The server has sent a PUBREC or a PUBCOMP. */
    void answered() {
        isProven = true;
        failures = 0;
    }

    /** A connection has ended with QoS 2 in flight. Returns whether this causes the downgrade. */
    boolean failed() {
        return !isProven && ++failures == FAILURES_TO_DOWNGRADE;
    }

    /** The server has said that it does not support QoS 2. */
    void denied() {
        isProven = false;
        failures = FAILURES_TO_DOWNGRADE;
    }

    /** A downgraded message has failed too, so its QoS was not the cause. */
    void doubt() {
        failures = 0;
    }

    QoS maxQos() {
        return failures >= FAILURES_TO_DOWNGRADE ? QoS.AT_LEAST_ONCE : QoS.EXACTLY_ONCE;
    }
}
