package org.rmqtt.api.security;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What an authenticator says of a client that it lets in. The broker holds to it also when the plug-in has gone.
 *
 * @param attributes facts for authorisers, such as a tenant
 * @param endMillis when the broker ends the connection, in milliseconds since the epoch by the system clock; or {@link #NEVER}
 * @param rules looked at before any authoriser is asked
 * @param lists attributes with several values, such as roles
 * @param limits replace those of the listener; they are read once, at CONNECT
 * @param deadlineMillis like {@code endMillis}, but in {@linkplain org.rmqtt.api.time.BrokerTime broker time}: for an end that is a
 *     duration and not a date. The earlier of the two applies
 */
public record Grant(
        Map<String, String> attributes,
        long endMillis,
        List<TopicRule> rules,
        Map<String, List<String>> lists,
        ClientLimits limits,
        long deadlineMillis) {
    /** The connection has no end. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Nothing is said. */
    public static final Grant NONE = new Grant(Map.of(), NEVER, List.of());

    /** Attributes and rules are copied. */
    public Grant {
        attributes = Map.copyOf(attributes);
        rules = List.copyOf(rules);
        lists = Map.copyOf(lists);
        Objects.requireNonNull(limits, "limits");
    }

    /** A grant without a deadline. */
    public Grant(
            Map<String, String> attributes,
            long endMillis,
            List<TopicRule> rules,
            Map<String, List<String>> lists,
            ClientLimits limits) {
        this(attributes, endMillis, rules, lists, limits, NEVER);
    }

    /** A grant without limits. */
    public Grant(
            Map<String, String> attributes, long endMillis, List<TopicRule> rules, Map<String, List<String>> lists) {
        this(attributes, endMillis, rules, lists, ClientLimits.NONE);
    }

    /** A grant without lists. */
    public Grant(Map<String, String> attributes, long endMillis, List<TopicRule> rules) {
        this(attributes, endMillis, rules, Map.of());
    }

    /** The same grant with another {@link #deadlineMillis}. */
    public Grant withDeadline(long brokerMillis) {
        return new Grant(attributes, endMillis, rules, lists, limits, brokerMillis);
    }

    /** The values of an attribute: those of its list, or else its single value; empty if there is none. */
    public List<String> values(String name) {
        List<String> list = lists.get(name);
        String single = attributes.get(name);
        return list != null ? list : single == null ? List.of() : List.of(single);
    }
}
