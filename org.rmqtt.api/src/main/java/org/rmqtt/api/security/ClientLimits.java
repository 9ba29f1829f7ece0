package org.rmqtt.api.security;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.api.connection.ConnectionPolicy;

/**
 * Limits of one client that replace those of its listener, whether they are higher or lower. A limit that is not set stays the
 * listener's. Each has the name and the range of the listener's key; a value outside the range is an {@link
 * IllegalArgumentException}. Immutable.
 *
 * <pre>{@code
 * ClientLimits.NONE.withMaxInflight(1).withMaxQueueMessages(100)
 * }</pre>
 */
public final class ClientLimits {
    /** Sets no limit. */
    public static final ClientLimits NONE = new ClientLimits(new EnumMap<>(Key.class));

    private enum Key {
        MAX_MQUEUE_LEN(new ValueType.Limit(0)),
        MAX_INFLIGHT(new ValueType.Whole(1, 65_535)),
        MQUEUE_RATE_LIMIT(new ValueType.Rate()),
        MAX_SUBSCRIPTIONS(new ValueType.Limit(0)),
        MAX_PUBLISHES_PER_SECOND(new ValueType.Limit(0)),
        MAX_BYTES_PER_SECOND(new ValueType.Size("64", "4GB", true)),
        SESSION_EXPIRY_INTERVAL(new ValueType.Duration("0", "49640d")),
        MAX_SESSION_EXPIRY_INTERVAL(new ValueType.Duration("0", "49640d")),
        MESSAGE_EXPIRY_INTERVAL(new ValueType.Duration("0", "49640d"));

        private final ValueType type;

        Key(ValueType type) {
            this.type = type;
        }

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        static Key of(Object text) {
            return Arrays.stream(values())
                    .filter(key -> key.text().equals(text))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("unknown limit; expected one of "
                            + Arrays.stream(values()).map(Key::text).toList()));
        }
    }

    /** Validated, and written as in a configuration file. */
    private final EnumMap<Key, String> values;

    private ClientLimits(EnumMap<Key, String> values) {
        this.values = values;
    }

    /**
     * Reads limits that are written like a listener's keys, such as {@code {"max_inflight": 4, "message_expiry_interval": "1h"}}.
     *
     * @throws IllegalArgumentException for an unknown key or an invalid value; the message quotes neither
     */
    public static ClientLimits parse(Map<?, ?> keys) {
        ClientLimits limits = NONE;
        for (Map.Entry<?, ?> entry : keys.entrySet()) {
            Object value = entry.getValue();
            // a JSON parser may return every number as a double
            limits = limits.with(
                    Key.of(entry.getKey()),
                    value instanceof Double number && Double.isFinite(number)
                            ? BigDecimal.valueOf(number).stripTrailingZeros().toPlainString()
                            : String.valueOf(value));
        }
        return limits;
    }

    private ClientLimits with(Key key, Object value) {
        EnumMap<Key, String> changed = new EnumMap<>(values);
        try {
            changed.put(key, key.type.convert(value).toString());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid " + key.text() + ": " + e.getMessage(), e);
        }
        return new ClientLimits(changed);
    }

    /** Sets {@code max_mqueue_len}: the messages that are queued behind those in flight. With 0, nothing is queued. */
    public ClientLimits withMaxQueueMessages(int messages) {
        return with(Key.MAX_MQUEUE_LEN, messages);
    }

    /** Sets {@code max_inflight}: the in-flight window in both directions, from 1 to 65535. */
    public ClientLimits withMaxInflight(int messages) {
        return with(Key.MAX_INFLIGHT, messages);
    }

    /** Sets {@code mqueue_rate_limit}: the messages sent to the client in a period of 1 ms to 1 day; 0 for no limit. */
    public ClientLimits withDeliveryRate(int messages, Duration period) {
        return with(Key.MQUEUE_RATE_LIMIT, messages + "," + text(period));
    }

    /** Sets {@code max_subscriptions}; 0 for no limit. */
    public ClientLimits withMaxSubscriptions(int subscriptions) {
        return with(Key.MAX_SUBSCRIPTIONS, subscriptions);
    }

    /** Sets {@code max_publishes_per_second}; 0 for no limit. */
    public ClientLimits withMaxPublishesPerSecond(int publishes) {
        return with(Key.MAX_PUBLISHES_PER_SECOND, publishes);
    }

    /** Sets {@code max_bytes_per_second}, from 64 to 4 GB; 0 for no limit. */
    public ClientLimits withMaxBytesPerSecond(long bytes) {
        return with(Key.MAX_BYTES_PER_SECOND, bytes);
    }

    /** Sets {@code session_expiry_interval}: the session expiry of an MQTT 3 client with Clean Session 0. */
    public ClientLimits withSessionExpiry(Duration expiry) {
        return with(Key.SESSION_EXPIRY_INTERVAL, text(expiry));
    }

    /** Sets {@code max_session_expiry_interval}: the most that an MQTT 5.0 client is granted; zero for no limit. */
    public ClientLimits withMaxSessionExpiry(Duration expiry) {
        return with(Key.MAX_SESSION_EXPIRY_INTERVAL, text(expiry));
    }

    /** Sets {@code message_expiry_interval}: the TTL of a queued message that has none of its own; zero for no expiry. */
    public ClientLimits withMessageExpiry(Duration expiry) {
        return with(Key.MESSAGE_EXPIRY_INTERVAL, text(expiry));
    }

    private static String text(Duration duration) {
        return duration.toMillis() + "ms";
    }

    /** These limits, and the other ones where these set none. */
    public ClientLimits orElse(ClientLimits others) {
        if (values.isEmpty() || others.values.isEmpty()) {
            return values.isEmpty() ? others : this;
        }
        EnumMap<Key, String> both = new EnumMap<>(others.values);
        both.putAll(values);
        return new ClientLimits(both);
    }

    /** A listener's policy with these limits; the same object if none is set. */
    public ConnectionPolicy applyTo(ConnectionPolicy policy) {
        if (values.isEmpty()) {
            return policy;
        }
        ConnectionPolicy.Delivery delivery = policy.delivery();
        ConnectionPolicy.Limits limits = policy.limits();
        ConnectionPolicy.Expiry expiry = policy.expiry();
        ConfigValues.Rate rate = get(
                Key.MQUEUE_RATE_LIMIT,
                text -> ConfigValues.parseRate(text.isEmpty() ? "0,1s" : text),
                new ConfigValues.Rate(delivery.rateBurst(), delivery.ratePeriod()));
        return new ConnectionPolicy(
                policy.access(),
                policy.keepAlive(),
                new ConnectionPolicy.Delivery(
                        get(Key.MAX_INFLIGHT, Integer::valueOf, delivery.maxInflight()),
                        get(Key.MAX_MQUEUE_LEN, Integer::valueOf, delivery.maxQueueMessages()),
                        rate.count() == Integer.MAX_VALUE ? 0 : rate.count(),
                        rate.period(),
                        delivery.retryInterval()),
                new ConnectionPolicy.Limits(
                        limits.maxClientIdLength(),
                        limits.maxQos(),
                        limits.maxTopicLevels(),
                        get(Key.MAX_SUBSCRIPTIONS, Integer::valueOf, limits.maxSubscriptions()),
                        limits.maxTopicAliases(),
                        limits.maxPacketSize(),
                        get(Key.MAX_PUBLISHES_PER_SECOND, Integer::valueOf, limits.publishesPerSecond()),
                        get(Key.MAX_BYTES_PER_SECOND, ConfigValues::parseSize, limits.bytesPerSecond())),
                new ConnectionPolicy.Expiry(
                        get(Key.SESSION_EXPIRY_INTERVAL, ConfigValues::parseDuration, expiry.session()),
                        get(Key.MAX_SESSION_EXPIRY_INTERVAL, ConfigValues::parseDuration, expiry.maxSession()),
                        get(Key.MESSAGE_EXPIRY_INTERVAL, ConfigValues::parseDuration, expiry.message())));
    }

    private <T> T get(Key key, Function<String, T> parser, T otherwise) {
        String text = values.get(key);
        return text == null ? otherwise : parser.apply(text);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ClientLimits limits && values.equals(limits.values);
    }

    @Override
    public int hashCode() {
        return toString().hashCode();
    }

    @Override
    public String toString() {
        return values.toString().toLowerCase(Locale.ROOT);
    }
}
