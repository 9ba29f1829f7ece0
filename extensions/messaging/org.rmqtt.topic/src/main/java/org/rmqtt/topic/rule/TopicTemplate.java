package org.rmqtt.topic.rule;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.support.Template;

/** A topic or filter with {@code ${clientid}}, {@code ${username}} and the groups {@code $1} and so on of an expression. Immutable. */
final class TopicTemplate {
    private static final Pattern NAMES = Pattern.compile("\\$\\{[^}]*}");
    private static final Pattern NAMES_AND_GROUPS = Pattern.compile(NAMES + "|\\$[1-9]\\d?");

    private final Template template;
    private final boolean beginsWithName;
    private final boolean beginsWithGroup;

    /**
     * Reads a text.
     *
     * @throws IllegalArgumentException if it has another placeholder, or is no topic filter
     */
    TopicTemplate(String text, boolean hasGroups) {
        template = new Template(text, hasGroups ? NAMES_AND_GROUPS : NAMES);
        beginsWithName = text.startsWith("${");
        beginsWithGroup = hasGroups && text.matches("(?s)\\$[1-9].*");
        String sample =
                template.fill(placeholder -> placeholder.matches("\\$(\\{clientid}|\\{username}|\\d+)") ? "1" : null);
        if (sample == null || TopicFilter.parse(sample).isEmpty()) {
            throw new IllegalArgumentException(
                    "it must be a topic or filter, which may contain ${clientid} and ${username}");
        }
    }

    boolean beginsWithGroup() {
        return beginsWithGroup;
    }

    /**
     * The text for a client, or for none. Null if something is missing, or if a name would be more than a name: a wildcard, or the
     * {@code $} at the beginning.
     */
    String fill(ClientInfo client, IntFunction<String> groups) {
        String text = template.fill(placeholder -> {
            if (placeholder.charAt(1) != '{') {
                return groups.apply(Integer.parseInt(placeholder, 1, placeholder.length(), 10));
            }
            String name =
                    client == null || client.connection().isInner() ? null : Template.valueOf(placeholder, client);
            return name == null || Topics.hasWildcard(name) ? null : name;
        });
        return text == null
                        || beginsWithName && text.startsWith("$")
                        || text.length() > Topics.MAX_BYTES / 3 && text.getBytes(UTF_8).length > Topics.MAX_BYTES
                ? null
                : text;
    }
}
