package org.rmqtt.topic.rule;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.IntFunction;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.support.Placeholder;
import org.rmqtt.api.security.support.Template;

/** A topic or filter with a client's placeholders, and the groups {@code $1} and so on of an expression. Immutable. */
final class TopicTemplate {
    private final Template template;
    private final boolean beginsWithName;
    private final boolean beginsWithGroup;

    /**
     * Reads a text.
     *
     * @throws IllegalArgumentException if it has an invalid placeholder, or is no topic filter
     */
    TopicTemplate(String text, boolean hasGroups) {
        template = Template.parse(text, hasGroups ? Template.Place.REWRITE : Template.Place.TOPIC);
        beginsWithGroup = template.leading() == Placeholder.GROUP;
        beginsWithName = template.leading() != null && !beginsWithGroup;
        if (TopicFilter.parse(template.fill(_ -> "1")).isEmpty()) {
            throw new IllegalArgumentException("it must be a topic or filter, which may contain placeholders");
        }
    }

    boolean beginsWithGroup() {
        return beginsWithGroup;
    }

    /**
     * The text for a client, or for none. Null if a group is missing, if a client's value is not exactly one topic level, or if it would
     * make the text begin with {@code $}.
     */
    String fill(ClientInfo client, IntFunction<String> groups) {
        String text = template.fill(placeholder -> {
            if (Placeholder.of(placeholder) == Placeholder.GROUP) {
                return groups.apply(Integer.parseInt(placeholder, 1, placeholder.length(), 10));
            }
            String name =
                    client == null || client.connection().isInner() ? null : Template.valueOf(placeholder, client);
            return Template.isLevel(name) ? name : null;
        });
        return text == null
                        || beginsWithName && text.startsWith("$")
                        || text.length() > Topics.MAX_BYTES / 3 && text.getBytes(UTF_8).length > Topics.MAX_BYTES
                ? null
                : text;
    }
}
