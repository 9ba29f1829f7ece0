package org.rmqtt.acl.rule;

import com.electronwill.nightconfig.core.UnmodifiableConfig;
import com.electronwill.nightconfig.core.io.ParsingException;
import com.electronwill.nightconfig.toml.TomlParser;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.support.Template;

/**
 * {@code [permission, who, control, topics, { name = "…" }]}; the last three may be absent.
 *
 * @param allows whether it allows or denies
 * @param who whom it is about
 * @param control what it is about
 * @param topics null for every topic
 * @param name for logs, or null
 */
public record Rule(boolean allows, Who who, Control control, List<Topic> topics, String name) {
    private static final Pattern WILDCARD = Pattern.compile("/?[+#]");
    private static final String FORM =
            "expected a list such as [\"allow\", { user = \"ada\" }, \"pubsub\", [\"ada/#\"]]";

    /** What a rule is about. */
    public enum Control {
        CONNECT,
        PUBLISH(Authorizer.Action.PUBLISH),
        SUBSCRIBE(Authorizer.Action.SUBSCRIBE),
        PUBSUB(Authorizer.Action.values()),
        ALL(Authorizer.Action.values());

        private final Set<Authorizer.Action> actions;

        Control(Authorizer.Action... actions) {
            this.actions = Set.of(actions);
        }

        /** What of it connected clients do. */
        public Set<Authorizer.Action> actions() {
            return actions;
        }
    }

    /**
     * An entry of the topics.
     *
     * @param filter with placeholders
     * @param literal whether it is written as {@code { eq = "…" }} and has a wildcard
     * @param beginning what every topic name that it matches begins with
     * @param isHash whether the filter is {@code #}
     */
    public record Topic(Template filter, boolean literal, String beginning, boolean isHash) {
        /** False only if this entry affects nothing but requests that begin with {@code $} or a wildcard. */
        public boolean mayMeetOrdinaryFilter() {
            return !(literal && isHash) && !beginning.startsWith("$");
        }

        /** False only if this entry has no effect on a request for the name or filter. */
        public boolean mayMeet(String topic) {
            if (literal && isHash) {
                return topic.startsWith("#") || topic.startsWith("+");
            }
            for (int i = 0; i < beginning.length() && i < topic.length(); i++) {
                char next = topic.charAt(i);
                if (next != beginning.charAt(i)) {
                    return next == '+' || next == '#';
                }
            }
            return true;
        }
    }

    /** Whether it refuses an authenticated client. The closing {@code ["deny", "all"]} of a list and a denial of topics do not. */
    public boolean deniesConnect() {
        return !allows && (control == Control.CONNECT || control == Control.ALL && who != Who.ALL && topics == null);
    }

    /** Whether this rule decides every request for a name or filter that no earlier rule has decided. False is always safe. */
    public boolean covers(String topic) {
        return topics == null || allowsHash() && !topic.startsWith("$");
    }

    /** Whether this rule, which must have topics, allows all that {@code #} matches. */
    public boolean allowsHash() {
        for (Topic each : topics) {
            if (allows && each.isHash && !each.literal) {
                return true;
            }
        }
        return false;
    }

    /**
     * Reads a rule as TOML has it.
     *
     * @throws IllegalArgumentException if it is none; the message has no password
     */
    public static Rule parse(String toml) {
        List<?> parts = parts(toml);
        String name = parts.size() > 2 ? only("name", parts.get(parts.size() - 1)) : null;
        int count = parts.size() - (name == null ? 0 : 1);
        if (count < 2 || count > 4) {
            throw new IllegalArgumentException(FORM);
        }
        boolean allows = word(parts.get(0), "the permission", "allow", "deny").equals("allow");
        Control control = count < 3
                ? Control.ALL
                : Control.valueOf(word(parts.get(2), "the action", "connect", "publish", "subscribe", "pubsub", "all")
                        .toUpperCase(Locale.ROOT));
        List<Topic> topics = count < 4 ? null : topics(parts.get(3));
        if (!(parts.get(1) instanceof UnmodifiableConfig table)) {
            word(parts.get(1), "the client selector, unless it is a table,", "all");
            return new Rule(allows, Who.ALL, control, topics, name);
        }
        return new Rule(allows, Who.of(table, allows), control, topics, name);
    }

    private static List<?> parts(String toml) {
        try {
            UnmodifiableConfig read = new TomlParser().parse("rule = " + toml + "\n");
            if (read.size() == 1 && read.<Object>get("rule") instanceof List<?> parts) {
                return parts;
            }
        } catch (ParsingException e) {
            throw new IllegalArgumentException(FORM, e);
        }
        throw new IllegalArgumentException(FORM);
    }

    /** The text of a table that has nothing but one key; else null. */
    private static String only(String key, Object value) {
        return value instanceof UnmodifiableConfig table
                        && table.size() == 1
                        && table.<Object>get(key) instanceof String text
                ? text
                : null;
    }

    private static String word(Object value, String what, String... words) {
        return Arrays.stream(words)
                .filter(word -> value instanceof String text && word.equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(what + " must be \"" + String.join("\" or \"", words) + "\""));
    }

    private static List<Topic> topics(Object value) {
        if (!(value instanceof List<?> entries)) {
            throw new IllegalArgumentException("the topics must be a list, such as [\"a/#\"]");
        }
        List<Topic> topics = new ArrayList<>();
        for (Object entry : entries) {
            String filter = entry instanceof String text ? text : only("eq", entry);
            if (filter == null) {
                throw new IllegalArgumentException("a topic must be a quoted topic filter or { eq = \"<filter>\" }");
            }
            if (entry instanceof String && filter.startsWith("eq ")) {
                throw new IllegalArgumentException("write { eq = \"<filter>\" } instead of the prefix eq");
            }
            if (!Topics.isValidFilter(filter)) {
                throw new IllegalArgumentException("'" + filter + "' is not a valid topic filter");
            }
            Template template = Template.parse(filter, Template.Place.TOPIC);
            topics.add(new Topic(
                    template,
                    !(entry instanceof String) && Topics.hasWildcard(filter),
                    WILDCARD.split(template.prefix(), 2)[0],
                    filter.equals("#")));
        }
        return topics;
    }
}
