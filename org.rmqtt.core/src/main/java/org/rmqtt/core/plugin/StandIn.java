package org.rmqtt.core.plugin;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.api.security.Verdict;

/**
 * Takes the place of a security plug-in that is stopped or being updated. Requests wait for its successor. If that comes in time, the
 * stand-in abstains; the caller then sees that the services have changed, and asks again. After the timeout it refuses every request.
 *
 * @param timedOut completes with false when the stand-in is dismissed, and with true at the timeout
 */
record StandIn(CompletableFuture<Boolean> timedOut, Authorizer predecessor)
        implements Authenticator, Authorizer, Gatekeeper {
    private static final String REASON = "a security plug-in is stopped or being updated";

    /** MQTT 3 cannot reject a PUBLISH, so the publisher is disconnected and sends it again. */
    private static final Verdict UNAVAILABLE = new Verdict.Unavailable(REASON, true);

    /** Deliveries cannot wait for the successor, so the last rules filter them. */
    @Override
    public Predicate<String> readable(ClientInfo client) {
        return predecessor == null ? null : predecessor.readable(client);
    }

    @Override
    public AuthDecision authorizeConnect(ClientInfo client) {
        return predecessor == null ? AuthDecision.UNKNOWN : predecessor.authorizeConnect(client);
    }

    @Override
    public boolean acceptsFilter(ClientInfo client, String filter, boolean isUnsubscribe) {
        return predecessor == null || predecessor.acceptsFilter(client, filter, isUnsubscribe);
    }

    @Override
    public CompletionStage<AuthDecision> authenticate(ClientInfo client, byte[] password) {
        return timedOut.thenApply(isLate -> isLate ? AuthDecision.UNAVAILABLE : AuthDecision.UNKNOWN);
    }

    @Override
    public boolean looksAtAnonymous() {
        return true;
    }

    @Override
    public Verdict authorize(ClientInfo client, Action action, String topic, QoS qos, boolean retain) {
        return timedOut.getNow(false)
                ? UNAVAILABLE
                : Verdict.later(timedOut.thenApply(isLate -> isLate ? UNAVAILABLE : Verdict.ABSTAIN));
    }

    @Override
    public Optional<AuthDecision.Deny> bars(ClientInfo client) {
        return Optional.of(new AuthDecision.Deny(ReasonCode.SERVER_UNAVAILABLE, REASON));
    }
}
