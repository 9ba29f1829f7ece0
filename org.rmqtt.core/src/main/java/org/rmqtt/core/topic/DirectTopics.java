package org.rmqtt.core.topic;

import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.mqtt.Message;

/**
 * The topic of a message for one client while it is in the broker, {@code $to#/{client}/{topic}}. No client can publish to it and no
 * filter matches it, so it is routed, kept and retained like any other and reaches nobody else. It is stored, so its form stays.
 */
public final class DirectTopics {
    private static final String PREFIX = "$to#/";

    private DirectTopics() {}

    /** A topic, or a filter, for one client. */
    public static String of(String clientId, String topic) {
        return PREFIX + Levels.escape(clientId) + "/" + topic;
    }

    /** Whether a topic is one of these. */
    public static boolean is(String topic) {
        return topic.startsWith(PREFIX);
    }

    /** Whether a topic is that of a message which a plug-in has appended to the queue of a feed. */
    public static boolean isAppended(String topic) {
        return is(topic) && topic.endsWith(Feed.APPENDED);
    }

    /** The receiver of such a topic. */
    public static String client(String topic) {
        return Levels.unescape(topic.substring(PREFIX.length(), topic.indexOf('/', PREFIX.length())));
    }

    /** Any message as it is seen from outside. */
    public static Message shown(Message message) {
        String topic = message.topic();
        return is(topic) ? message.withTopic(shown(topic)) : message;
    }

    /** Any topic as it is seen from outside. */
    public static String shown(String topic) {
        return is(topic) ? topic.substring(topic.indexOf('/', PREFIX.length()) + 1) : topic;
    }
}
