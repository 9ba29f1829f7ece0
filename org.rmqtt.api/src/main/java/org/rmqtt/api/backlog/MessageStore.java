package org.rmqtt.api.backlog;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ConsumerType;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.TopicFilter;

/**
 * Keeps messages for a while, for clients that subscribe later. The core takes the one with the highest {@code service.ranking}
 * and tells it what it routes and who subscribes. Called on session loops, so nothing may block.
 *
 * <p>A <i>moment</i> puts messages and subscriptions of one node into an order: a subscription made at a moment gets the messages of
 * that moment and later ones by itself.
 */
@ConsumerType
public interface MessageStore {
    /** From so many missed messages on, {@link #ended} may not be told of all. */
    int MAX_MISSED = 65_536;

    /**
     * A client has subscribed.
     *
     * @param session tells one session of the client from the next, which may be there before the end of this one is told
     * @param isNew whether it did not subscribe to the filter before; if it did, it has had everything
     * @param moment messages of this moment and later ones come by themselves
     * @param most how many earlier ones the client can be given
     */
    record Subscribed(String clientId, Object session, TopicFilter filter, boolean isNew, long moment, int most) {}

    /** How many messages there are. */
    long count();

    /** A message has been routed, whether anybody subscribes to it or not. */
    void routed(Message message, long moment);

    /** The same, with the filters of the shared groups to which the message was routed, as their members have subscribed. */
    default void routed(Message message, long moment, List<String> groups) {
        routed(message, moment);
    }

    /**
     * A client has acknowledged a message, or has been sent one with QoS 0. The message may have been routed on another node. Not called
     * for messages of shared subscriptions.
     */
    default void received(String clientId, Object session, Message message) {}

    /**
     * A client has subscribed, or has resumed a session with this subscription.
     *
     * @return completes with the earlier messages that it is to get, the oldest first; everything newer waits for that, though
     *     not for long
     */
    CompletionStage<List<Message>> subscribed(Subscribed subscription);

    /** A client does not subscribe to a filter any more; it has had everything that has come until now. */
    void unsubscribed(String clientId, Object session, TopicFilter filter);

    /**
     * The session of a client has ended, and all its subscriptions with it.
     *
     * @param missed the {@linkplain Message#number() numbers} of messages that were on their way to it, or waited for it. If
     *     there are {@link #MAX_MISSED} or more, it may have missed any other message too
     */
    void ended(String clientId, Object session, Set<Long> missed);
}
