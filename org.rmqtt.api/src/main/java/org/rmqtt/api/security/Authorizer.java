package org.rmqtt.api.security;

import java.util.function.Predicate;
import org.osgi.annotation.versioning.ConsumerType;
import org.rmqtt.api.mqtt.QoS;

/**
 * Decides whether a client may publish to a topic or subscribe to a filter. The first verdict other than {@link
 * Verdict#ABSTAIN} counts; if all abstain the client may. Called on the connection's loop for each PUBLISH and filter: it
 * must be quick and must not block; {@link Verdict#later} is for what takes time, and the client is not read meanwhile.
 */
@ConsumerType
public interface Authorizer {
    /** What a client wants to do. */
    enum Action {
        /** Publish to a topic name. */
        PUBLISH,
        /** Subscribe to a topic filter. */
        SUBSCRIBE
    }

    /**
     * Looks at one request.
     *
     * @param client who asks; never a superuser
     * @param action what for
     * @param topic the topic name, or the filter without {@code $share} and the like
     * @param qos the QoS asked for
     * @param retain the RETAIN flag of a PUBLISH
     */
    Verdict authorize(ClientInfo client, Action action, String topic, QoS qos, boolean retain);

    /**
     * Checks a client after its authentication, and again when an authorizer or authenticator changes. Every authorizer is asked, also
     * about a superuser, but not about a link that its secret has authenticated.
     *
     * @return a {@link AuthDecision.Deny} to refuse or disconnect the client; an {@link AuthDecision.Allow} with {@code superuser} to
     *     make it a superuser until the next check. Any other result changes nothing
     */
    default AuthDecision authorizeConnect(ClientInfo client) {
        return AuthDecision.UNKNOWN;
    }

    /**
     * Checks a filter of a SUBSCRIBE or UNSUBSCRIBE as it is written, including {@code $share}. A filter is refused unless all
     * authorizers accept it. A SUBSCRIBE must then also pass {@link #authorize}.
     */
    default boolean acceptsFilter(ClientInfo client, String filter, boolean isUnsubscribe) {
        return true;
    }

    /** Whether a client whose will is denied connects without it. Unless an authorizer says so, its CONNECT is refused. */
    default boolean discardsDeniedWill(ClientInfo client) {
        return false;
    }

    /** What an authoriser says to all requests of one kind. */
    enum Stance {
        /** It depends on the request. */
        DECIDES,
        /** It has no opinion on any. */
        ABSTAINS,
        /** It allows all. */
        ALLOWS,
        /** It denies all. */
        DENIES
    }

    /** What holds for a client until the rules change. One that may do everything is not asked about at all. */
    default Stance stance(ClientInfo client, Action action) {
        return Stance.DECIDES;
    }

    /**
     * As {@link #stance}, for subscriptions to filters that begin with none of {@code $}, {@code +} and {@code #}. An authorizer that
     * guards only {@code $SYS/#} and {@code #} need not be asked about those.
     */
    default Stance stanceOnOrdinaryFilters(ClientInfo client) {
        return stance(client, Action.SUBSCRIBE);
    }

    /** As {@link #stance}, for publishing to topics that do not begin with {@code $}. */
    default Stance stanceOnOrdinaryTopics(ClientInfo client) {
        return stance(client, Action.PUBLISH);
    }

    /**
     * Which topics a client may receive, whatever it has subscribed to; null for all. The test is asked about every message for that
     * client, on its loop, until the rules change. A message is sent only if the tests of all authorisers pass.
     */
    default Predicate<String> readable(ClientInfo client) {
        return null;
    }
}
