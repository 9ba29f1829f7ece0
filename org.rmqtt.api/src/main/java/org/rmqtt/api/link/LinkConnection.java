package org.rmqtt.api.link;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ConsumerType;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authorizer;

/**
 * Sees everything that one connection of a link sends and receives. Topics are local to the link's tenant. Called on the connection's loop,
 * which can change before {@link #onConnected}: it must be quick and must not block. If a call fails, the connection is closed, and its
 * messages stay queued.
 */
@ConsumerType
public interface LinkConnection {

    /** Restricts nothing. */
    LinkConnection UNRESTRICTED = new LinkConnection() {};

    /** A result of {@link #onPublish}: the message is acknowledged, and not routed. */
    Interception CONSUMED = Interception.refuse(ReasonCode.SUCCESS, null);

    /** Whether the connection may claim its session. Anything but a {@link AuthDecision.Deny} admits it. */
    default CompletionStage<AuthDecision> admit() {
        return CompletableFuture.completedFuture(AuthDecision.ALLOW);
    }

    /** Whether its site may have the link's name. It is asked after {@link #admit}, just before the session is claimed. */
    default SiteClaim claim(SiteHolder holder) {
        return SiteClaim.UNIDENTIFIED;
    }

    /** Why the connection must end; empty if it may stay. It is asked before CONNACK, and then once a second. */
    default Optional<AuthDecision.Deny> revocation() {
        return Optional.empty();
    }

    /** CONNACK has been sent, and no other packet yet. */
    default void onConnected() {}

    /** The connection has ended, also if it was refused. Called once. */
    default void onClosed() {}

    /**
     * An incoming PUBLISH, before the interceptors. After {@link Interception.Later}, the client's requests wait until the stage has
     * completed, without a timeout; then the same message is offered again.
     */
    default Interception onPublish(Message message) {
        return Interception.PROCEED;
    }

    /**
     * An outgoing message, after the delivery interceptors, each time that it is about to be sent. A refusal drops it, unless it
     * disconnects: then the message stays queued. The result cannot come later.
     */
    default Interception onDeliver(Message message) {
        return Interception.PROCEED;
    }

    /** This side's form of a filter of a SUBSCRIBE or UNSUBSCRIBE; empty to refuse it. */
    default Optional<String> onFilter(String filter, boolean isUnsubscribe) {
        return Optional.of(filter);
    }

    /**
     * Whether the access rules may allow a topic or filter of this side, also to a superuser. It is asked after all rewriting, and about
     * the subscriptions that the session has already.
     */
    default boolean permits(Authorizer.Action action, String topic) {
        return true;
    }
}
