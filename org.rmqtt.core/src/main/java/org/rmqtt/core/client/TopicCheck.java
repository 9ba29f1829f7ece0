package org.rmqtt.core.client;

import java.util.Optional;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.core.topic.DelayedTopic;

/** How a listener's settings apply to the topics that a client sends: in a PUBLISH, a will or a SUBSCRIBE. */
final class TopicCheck {
    /** {@code $delayed/{seconds}/} */
    private static final int DELAY_LEVELS = 2;

    private TopicCheck() {}

    /** Whether a topic asks for a delay, and the listener supports that. */
    static boolean isDelayed(ConnectionPolicy policy, String topic) {
        return policy.access().delayedPublish() && DelayedTopic.isRequested(topic);
    }

    /** Why the listener refuses a topic name; null if it does not. */
    static @Nullable String refusal(ConnectionPolicy policy, String topic) {
        if (!isDelayed(policy, topic)) {
            return tooManyLevels(policy, topic, 0);
        }
        return DelayedTopic.parse(topic) == null ? DelayedTopic.FORM : tooManyLevels(policy, topic, DELAY_LEVELS);
    }

    /** Why the listener refuses a filter; null if it does not. */
    static @Nullable String refusal(ConnectionPolicy policy, TopicFilter filter) {
        return tooManyLevels(policy, filter.filter(), 0);
    }

    private static @Nullable String tooManyLevels(ConnectionPolicy policy, String topic, int prefixLevels) {
        int max = policy.limits().maxTopicLevels();
        return max > 0 && Topics.levels(topic) - prefixLevels > max ? "more than " + max + " topic levels" : null;
    }

    /** Without {@code limit_subscription} the prefixes of limited filters have no meaning, as in RMQTT. */
    static Optional<TopicFilter> parseFilter(ConnectionPolicy policy, String text) {
        if (!policy.access().limitSubscription() && TopicFilter.isLimited(text)) {
            return Topics.isValidFilter(text)
                    ? Optional.of(new TopicFilter(text, TopicFilter.Kind.PLAIN, null, 0, text))
                    : Optional.empty();
        }
        return TopicFilter.parse(text);
    }
}
