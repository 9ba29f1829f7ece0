package org.rmqtt.api.security.support;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.TopicRule;

/** Reads what tokens and HTTP answers say of a client, from JSON as maps, lists, texts, numbers and flags. */
public final class Grants {
    private static final String CLIENT_ATTRS = "client_attrs";

    /** A member of {@code client_attrs} never stands in for one of these claims, which identify the token and its holder. */
    private static final Set<String> REGISTERED_CLAIMS =
            Set.of("iss", "sub", "aud", "azp", "exp", "nbf", "iat", "jti", "scope", "scp");

    private static final Set<String> SCOPES = Set.of("scope", "scp");
    private static final int MAX_DEPTH = 8;
    private static final int MAX_PATH_CHARS = 256;

    private Grants() {}

    /**
     * The strings, numbers and booleans of an object. The names of nested members are joined with dots. A member of EMQX's {@code
     * client_attrs} also has its plain name, unless the object itself uses that name.
     *
     * @throws IllegalArgumentException if {@code client_attrs} is not an object
     */
    public static Map<String, String> attributes(Map<?, ?> object) {
        Map<String, String> attributes = new HashMap<>();
        visit(object, (name, value) -> {
            if (isScalar(value)) {
                attributes.putIfAbsent(name, value.toString());
            }
        });
        return attributes;
    }

    /** Its lists of such values, and the words of OAuth's {@code scope} and {@code scp}. */
    public static Map<String, List<String>> lists(Map<?, ?> object) {
        Map<String, List<String>> lists = new HashMap<>();
        visit(object, (name, value) -> {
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

    private static void visit(Map<?, ?> object, BiConsumer<String, Object> visitor) {
        members(object, "", 0, visitor);
        Map<?, ?> promoted = new HashMap<>(object(object, CLIENT_ATTRS));
        promoted.keySet().removeIf(name -> object.containsKey(name) || REGISTERED_CLAIMS.contains(name));
        members(promoted, "", 0, visitor);
    }

    /** A member that must be an object. PHP encodes an empty one as an empty list. */
    private static Map<?, ?> object(Map<?, ?> parent, String name) {
        return switch (parent.get(name)) {
            case null -> Map.of();
            case Map<?, ?> object -> object;
            case List<?> list when list.isEmpty() -> Map.of();
            default -> throw new IllegalArgumentException(name + " is not an object");
        };
    }

    /**
     * The members {@code attributes} and {@code client_attrs} of a service's response, as one object for {@link #attributes} and {@link
     * #lists}; an {@link IllegalArgumentException} if one of them is not an object.
     */
    public static Map<?, ?> attributesOfResponse(Map<?, ?> response) {
        Map<Object, Object> all = new HashMap<>(object(response, "attributes"));
        if (response.get(CLIENT_ATTRS) != null) {
            all.put(CLIENT_ATTRS, object(response, CLIENT_ATTRS));
        }
        return all;
    }

    /** What the members {@code superuser} and {@code is_superuser} of a response say. Only the boolean true grants, and both must agree. */
    public static boolean isSuperuser(Map<?, ?> response, boolean absent) {
        List<?> flags = Stream.of(response.get("superuser"), response.get("is_superuser"))
                .filter(Objects::nonNull)
                .toList();
        return flags.isEmpty() ? absent : flags.stream().allMatch(Boolean.TRUE::equals);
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
        if (!(member instanceof Map<?, ?> written)) {
            return ClientLimits.NONE;
        }
        // a limit is a quantity, so 4.0 is 4
        Map<Object, Object> keys = new HashMap<>(written);
        keys.replaceAll((key, value) -> value instanceof Number number ? (Object) number.doubleValue() : value);
        try {
            return ClientLimits.parse(keys);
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
     * Adds a client's own access list to its admission. The placeholders get the user name and the attributes of that admission. A list
     * with an allow entry ends in deny.
     *
     * @param acl RMQTT's list of entries, EMQX's object with {@code pub}, {@code sub} and {@code all}, or null
     * @param disconnect whether a publisher that the list refuses loses its connection
     * @throws IllegalArgumentException if any entry is invalid; the message says which and why, and quotes no value
     */
    public static AuthDecision.Allow withAcl(
            AuthDecision.Allow allow, Object acl, ClientInfo client, boolean disconnect) {
        Grant grant = allow.grant();
        List<TopicRule> rules = new AccessListParser(client.with(allow), true, disconnect).parse(acl);
        return new AuthDecision.Allow(
                allow.superuser(),
                new Grant(
                        grant.attributes(),
                        grant.endMillis(),
                        rules,
                        grant.lists(),
                        grant.limits(),
                        grant.deadlineMillis()),
                allow.username(),
                allow.isUsernameVerified());
    }

    /** The rules as in {@link #withAcl}, for a client as it is. While it has no grant, an entry that names an attribute is invalid. */
    public static List<TopicRule> rules(Object acl, ClientInfo client, boolean disconnect) {
        return new AccessListParser(client, !client.grant().equals(Grant.NONE), disconnect).parse(acl);
    }
}
