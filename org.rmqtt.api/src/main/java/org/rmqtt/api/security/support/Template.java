package org.rmqtt.api.security.support;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.TopicRule;

/**
 * A string with {@linkplain Placeholder placeholders}. They are filled in one pass, so what a client has written is never taken for
 * one. Immutable.
 */
public final class Template {
    /** Four of the placeholders. The previous release's {@code rmqtt-auth-sql} links against this field. */
    public static final Pattern OF_CLIENT = Pattern.compile("\\$\\{(?:username|clientid|ipaddr|protocol)}");

    /** All that looks like a placeholder. A percent-encoded byte does not, unless it begins with {@code %c}. */
    private static final Pattern CANDIDATES =
            Pattern.compile("\\$\\{[^}]*}?|%(?![A-F][0-9A-F]|[abdef][0-9a-f])[A-Za-z]");

    private static final Pattern CANDIDATES_AND_GROUPS = Pattern.compile(CANDIDATES + "|\\$[1-9]\\d?");

    /** Anything else is not quoted in an error, because it may be a secret or contain a line break. */
    private static final Pattern QUOTABLE = Pattern.compile("%.|\\$\\{[\\w.]{0,64}}");

    private static final Map<String, String> ESCAPES = Map.of("${$}", "$", "${%}", "%");
    private static final int MAX_FILTERS = 1024;

    /** Where a template is used, which decides the placeholders that have a value. */
    public enum Place {
        /** A topic or filter of a rule or a subscription. */
        TOPIC("a topic"),
        /** The destination of a rewrite rule. */
        REWRITE("a topic"),
        /** A check of a client that has no attributes yet. */
        LOGIN("the check of a login"),
        /** A lookup for a client that has its attributes. */
        ACCOUNT("the lookup of an access list"),
        /** A request to a service that checks the password. */
        AUTHENTICATION("an authentication request"),
        /** A request to a service about a PUBLISH or a subscription. */
        AUTHORIZATION("an authorization request");

        private final String description;

        Place(String description) {
            this.description = description;
        }

        private boolean has(Placeholder placeholder) {
            return switch (placeholder) {
                // its value is never one topic level
                case RMQTT_LISTENER -> this != TOPIC && this != REWRITE;
                case ATTRIBUTE -> this != LOGIN && this != AUTHENTICATION;
                case PASSWORD -> this == AUTHENTICATION;
                case ACCESS, ACTION, TOPIC, QOS, RETAIN -> this == AUTHORIZATION;
                case GROUP -> this == REWRITE;
                default -> true;
            };
        }
    }

    /** Text and placeholders in turn, with text at both ends. */
    private final List<String> parts = new ArrayList<>();

    /** For a foreign syntax, such as Mosquitto's: the matches of the pattern are the placeholders, and all else is text. */
    public Template(String text, Pattern placeholders) {
        Matcher found = placeholders.matcher(text);
        StringBuilder literal = new StringBuilder();
        int end = 0;
        while (found.find()) {
            String spelling = found.group();
            literal.append(text, end, found.start());
            end = found.end();
            if (ESCAPES.containsKey(spelling)) {
                literal.append(ESCAPES.get(spelling));
            } else {
                parts.add(literal.toString());
                parts.add(spelling);
                literal.setLength(0);
            }
        }
        parts.add(literal.append(text, end, text.length()).toString());
    }

    /**
     * Parses the broker's own syntax.
     *
     * @throws IllegalArgumentException if a placeholder is unknown, or has no value in that place
     */
    public static Template parse(String text, Place place) {
        Template template = new Template(text, place == Place.REWRITE ? CANDIDATES_AND_GROUPS : CANDIDATES);
        for (int i = 1; i < template.parts.size(); i += 2) {
            String spelling = template.parts.get(i);
            Placeholder placeholder = Placeholder.of(spelling);
            if (placeholder == null || !place.has(placeholder)) {
                String shown = QUOTABLE.matcher(spelling).matches() ? spelling : "${...";
                char sign = spelling.charAt(0);
                throw new IllegalArgumentException((placeholder == null
                                ? "unknown placeholder " + shown
                                : "the placeholder " + shown + " has no value in " + place.description)
                        + "; write ${" + sign + "} for a literal " + sign);
            }
        }
        return template;
    }

    /**
     * The value of a placeholder, with the user name as the client has it. Null if the client has no such value, or if an attribute has
     * several.
     */
    public static String valueOf(String placeholder, ClientInfo client) {
        Placeholder kind = Placeholder.of(placeholder);
        if (kind != Placeholder.ATTRIBUTE) {
            return kind == null ? null : kind.valueFor(client);
        }
        String name = Placeholder.attributeName(placeholder, client);
        List<String> list = client.grant().lists().get(name);
        return client.grant().attributes().getOrDefault(name, list != null && list.size() == 1 ? list.get(0) : null);
    }

    /** As {@link #valueOf}, for whatever grants access: a user name counts only if it is verified. */
    public static String verifiedValueOf(String placeholder, ClientInfo client) {
        return Placeholder.of(placeholder) == Placeholder.USERNAME
                ? client.verifiedUsername()
                : valueOf(placeholder, client);
    }

    /** The values of a placeholder that names a list attribute; null for any other. */
    public static List<String> listOf(String placeholder, ClientInfo client) {
        return Placeholder.of(placeholder) == Placeholder.ATTRIBUTE
                ? client.grant().lists().get(Placeholder.attributeName(placeholder, client))
                : null;
    }

    /** Whether a value, which may be null, is exactly one topic level: not empty, and without a slash or a wildcard. */
    public static boolean isLevel(String value) {
        return value != null && !value.isEmpty() && value.indexOf('/') < 0 && !Topics.hasWildcard(value);
    }

    /** Whether a placeholder occurs, in any spelling. */
    public boolean uses(Placeholder placeholder) {
        for (int i = 1; i < parts.size(); i += 2) {
            if (Placeholder.of(parts.get(i)) == placeholder) {
                return true;
            }
        }
        return false;
    }

    /** The text before the first placeholder. */
    public String prefix() {
        return parts.get(0);
    }

    /** The placeholder at the very beginning; null if the template begins with text. */
    public Placeholder leading() {
        return parts.size() > 1 && prefix().isEmpty() ? Placeholder.of(parts.get(1)) : null;
    }

    /** The text with a value for each placeholder's spelling; null if one of them is null. */
    public String fill(UnaryOperator<String> values) {
        if (parts.size() == 1) {
            return parts.get(0);
        }
        StringBuilder text = new StringBuilder(parts.get(0));
        for (int i = 1; i < parts.size(); i += 2) {
            String value = values.apply(parts.get(i));
            if (value == null) {
                return null;
            }
            text.append(value).append(parts.get(i + 1));
        }
        return text.toString();
    }

    /**
     * The topic filter with exactly the client's values; null if one is missing or has a wildcard. In a rule that allows, the user name
     * must be verified, each value must be one level, and none may make the filter begin with {@code $}.
     */
    public String filter(ClientInfo client, boolean allows) {
        return filter(values(client, allows, Map.of()), allows);
    }

    /**
     * The filters of a {@link TopicRule}: as {@link #filter(ClientInfo, boolean)}, with one for each value of a list attribute.
     *
     * <p>Beyond {@value #MAX_FILTERS} values, a rule that allows has no filter, and one that denies covers every topic that begins like
     * it. A rule that denies also gets a filter with {@code +} in place of each value by which the client would otherwise escape it.
     */
    public List<String> filters(ClientInfo client, boolean allows) {
        if (parts.size() == 1) {
            return List.of(prefix());
        }
        List<Map<String, String>> choices = List.of(Map.of());
        for (int i = 1; i < parts.size() && !client.grant().lists().isEmpty(); i += 2) {
            String placeholder = parts.get(i);
            List<String> values = listOf(placeholder, client);
            if (values != null && parts.indexOf(placeholder) == i) {
                if ((long) choices.size() * values.size() > MAX_FILTERS) {
                    return allows ? List.of() : List.of(prefix().substring(0, prefix().lastIndexOf('/') + 1) + "#");
                }
                choices = choices.stream()
                        .flatMap(before -> values.stream().map(value -> with(before, placeholder, value)))
                        .toList();
            }
        }
        List<String> filters = new ArrayList<>(choices.size());
        for (Map<String, String> chosen : choices) {
            UnaryOperator<String> values = values(client, allows, chosen);
            String exact = filter(values, allows);
            String widened = allows ? null : widened(values);
            if (exact != null) {
                filters.add(exact);
            }
            if (widened != null) {
                filters.add(widened);
            }
        }
        return filters;
    }

    private static UnaryOperator<String> values(ClientInfo client, boolean allows, Map<String, String> chosen) {
        return placeholder -> chosen.containsKey(placeholder)
                ? chosen.get(placeholder)
                : allows ? verifiedValueOf(placeholder, client) : valueOf(placeholder, client);
    }

    private static Map<String, String> with(Map<String, String> chosen, String placeholder, String value) {
        Map<String, String> more = new HashMap<>(chosen);
        more.put(placeholder, value);
        return more;
    }

    private String filter(UnaryOperator<String> values, boolean allows) {
        String filter = fill(placeholder -> {
            String value = values.apply(placeholder);
            return (allows ? isLevel(value) : value != null && !Topics.hasWildcard(value)) ? value : null;
        });
        return filter == null || filter.isEmpty() || allows && prefix().isEmpty() && filter.startsWith("$")
                ? null
                : filter;
    }

    /** The filter of a deny rule with {@code +} for each evasive value; null if there is none. */
    private String widened(UnaryOperator<String> values) {
        for (int i = 1; i < parts.size(); i += 2) {
            if (isEvasive(parts.get(i), values.apply(parts.get(i)))) {
                return fill(placeholder -> {
                    String value = values.apply(placeholder);
                    return isEvasive(placeholder, value) ? "+" : value;
                });
            }
        }
        return null;
    }

    /** A client chooses its names, and whether it presents a certificate. It cannot drop an attribute, or add levels to one. */
    private static boolean isEvasive(String placeholder, String value) {
        return switch (Placeholder.of(placeholder)) {
            case CLIENT_ID, USERNAME -> !isLevel(value);
            case ATTRIBUTE -> value != null && Topics.hasWildcard(value);
            case null, default -> value == null || value.isEmpty() || Topics.hasWildcard(value);
        };
    }
}
