package org.rmqtt.api.security.support;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.api.security.TopicRule;
import org.rmqtt.api.security.Verdict;

/** Reads what tokens and HTTP answers say of a client, from JSON as maps, lists, texts, numbers and flags. */
public final class Grants {
    private static final String LITERAL = "eq ";
    private static final Set<String> SCOPES = Set.of("scope", "scp");
    private static final int MAX_DEPTH = 8;
    private static final int MAX_PATH_CHARS = 256;

    private Grants() {}

    /** The strings, numbers and booleans of an object. The names of nested members are joined with dots. */
    public static Map<String, String> attributes(Map<?, ?> object) {
        Map<String, String> attributes = new HashMap<>();
        members(object, "", 0, (name, value) -> {
            if (isScalar(value)) {
                attributes.putIfAbsent(name, value.toString());
            }
        });
        return attributes;
    }

    /** Its lists of such values, and the words of OAuth's {@code scope} and {@code scp}. */
    public static Map<String, List<String>> lists(Map<?, ?> object) {
        Map<String, List<String>> lists = new HashMap<>();
        members(object, "", 0, (name, value) -> {
            if (value instanceof List<?> list) {
                lists.putIfAbsent(
                        name,
                        list.stream()
                                .filter(Grants::isScalar)
                                .map(Object::toString)
                                .toList());
            } else if (value instanceof String words && SCOPES.contains(name)) {
                lists.put(name, List.of(words.strip().split(" +")));
            }
        });
        return lists;
    }

    private static boolean isScalar(Object value) {
        return value instanceof String || value instanceof Number || value instanceof Boolean;
    }

    /** Outer members come first, so that a name with a dot wins over a path. */
    private static void members(Map<?, ?> object, String prefix, int depth, BiConsumer<String, Object> visitor) {
        object.forEach((name, value) -> visitor.accept(prefix + name, value));
        object.forEach((name, value) -> {
            if (value instanceof Map<?, ?> nested
                    && depth < MAX_DEPTH
                    && prefix.length() + name.toString().length() < MAX_PATH_CHARS) {
                members(nested, prefix + name + ".", depth + 1, visitor);
            }
        });
    }

    /** The limits in the member {@code mqtt_limits}; an {@link IllegalArgumentException} if they are invalid. */
    public static ClientLimits limits(Map<?, ?> object) {
        Object member = object.get("mqtt_limits");
        if (member != null && !(member instanceof Map)) {
            throw new IllegalArgumentException("mqtt_limits is not an object");
        }
        try {
            return member instanceof Map<?, ?> keys ? ClientLimits.parse(keys) : ClientLimits.NONE;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("mqtt_limits: " + e.getMessage(), e);
        }
    }

    /** The milliseconds of a member that has seconds since 1970; an {@link IllegalArgumentException} if it is no number. */
    public static long millis(Map<?, ?> object, String name, long absent) {
        Object value = object.get(name);
        if (value != null && !(value instanceof Number)) {
            throw new IllegalArgumentException(name + " is not a number");
        }
        return value instanceof Number seconds ? (long) (seconds.doubleValue() * 1000) : absent;
    }

    /**
     * The rules of RMQTT's {@code acl} list for one client.
     *
     * @param acl the list, or null
     * @param disconnect whether a publisher that they refuse loses its connection
     * @throws IllegalArgumentException if any entry is wrong; the message says which and why, and quotes nothing
     */
    public static List<TopicRule> rules(Object acl, ClientInfo client, boolean disconnect) {
        if (acl == null) {
            return List.of();
        }
        if (!(acl instanceof List<?> entries)) {
            throw new IllegalArgumentException("acl is not a list");
        }
        List<TopicRule> rules = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            String name = "entry " + (i + 1) + " of the client's acl";
            try {
                rule(entries.get(i), name, client, disconnect).ifPresent(rules::add);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
            }
        }
        return rules;
    }

    private static Optional<TopicRule> rule(Object json, String name, ClientInfo client, boolean disconnect) {
        if (!(json instanceof Map<?, ?> entry) || !(entry.get("topic") instanceof String topic)) {
            throw new IllegalArgumentException("topic is required");
        }
        boolean allows = switch (String.valueOf(entry.get("permission"))) {
            case "allow" -> true;
            case "deny" -> false;
            default -> throw new IllegalArgumentException("permission must be allow or deny");
        };
        Set<Authorizer.Action> actions = switch (String.valueOf(entry.get("action"))) {
            case "publish" -> Set.of(Authorizer.Action.PUBLISH);
            case "subscribe" -> Set.of(Authorizer.Action.SUBSCRIBE);
            case "all" -> Set.of(Authorizer.Action.values());
            default -> throw new IllegalArgumentException("action must be publish, subscribe or all");
        };
        boolean literal = topic.startsWith(LITERAL);
        String written = literal ? topic.substring(LITERAL.length()) : topic;
        if (!Topics.isValidFilter(written)) {
            throw new IllegalArgumentException("topic is not a valid topic filter");
        }
        if (client.username() == null && written.contains("${username}")) {
            throw new IllegalArgumentException("a user name is required");
        }
        Set<QoS> qos = qos(entry.get("qos"));
        Boolean retain = retain(entry.get("retain"), allows);
        Verdict.Known verdict = new Verdict.Known(allows, name, disconnect, Verdict.UNTIL_CHANGE);
        return Optional.ofNullable(new Template(written, Template.OF_CLIENT).filter(client, allows))
                .map(filter -> new TopicRule(verdict, actions, filter, literal, qos, retain));
    }

    private static Set<QoS> qos(Object json) {
        if (json == null) {
            return TopicRule.ANY_QOS;
        }
        Set<QoS> all = new HashSet<>();
        for (Object each : json instanceof List<?> list ? list : List.of(json)) {
            if (!(each instanceof Number number) || !Set.of(0.0, 1.0, 2.0).contains(number.doubleValue())) {
                throw new IllegalArgumentException("qos must be 0, 1, 2 or a list of these");
            }
            all.add(QoS.of(number.intValue()));
        }
        return all;
    }

    /** Who may retain may also publish without it. */
    private static Boolean retain(Object json, boolean allows) {
        if (json != null && !(json instanceof Boolean)) {
            throw new IllegalArgumentException("retain must be true or false");
        }
        return allows && Boolean.TRUE.equals(json) ? null : (Boolean) json;
    }
}
