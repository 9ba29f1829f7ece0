package org.rmqtt.bridge.settings;

import java.time.Duration;
import java.util.Objects;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.feed.FeedSettings;

/** The limits of a queue or a dead-letter store, as {@link FeedSettings} takes them. A key that is not set is no limit. */
public record QueueLimits(int maxMessages, long maxBytes, Duration maxAge) {
    /** Reads {@code max_messages}, {@code max_size} and {@code max_age} below a key, such as {@code queue}. */
    public static QueueLimits of(Table settings, String key) {
        return new QueueLimits(
                Objects.requireNonNullElse(settings.number(key + ".max_messages"), Integer.MAX_VALUE),
                settings.has(key + ".max_size") ? settings.size(key + ".max_size") : Long.MAX_VALUE,
                settings.has(key + ".max_age") ? settings.duration(key + ".max_age") : FeedSettings.FOREVER);
    }
}
