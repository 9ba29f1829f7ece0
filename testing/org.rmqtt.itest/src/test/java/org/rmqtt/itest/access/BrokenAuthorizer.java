package org.rmqtt.itest.access;

import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Verdict;

/** The component of a third-party plug-in that fails at its start. */
public final class BrokenAuthorizer implements Authorizer {
    /** Fails. */
    public BrokenAuthorizer() {
        throw new IllegalStateException("no licence file");
    }

    @Override
    public Verdict authorize(ClientInfo client, Action action, String topic, QoS qos, boolean retain) {
        return Verdict.DENY;
    }
}
