package org.rmqtt.topic.rule;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Arrays;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.Tenant;

/** One rule of {@code rmqtt-topic-rewrite}. Its expression takes linear time whatever a client sends. Thread-safe. */
public final class RewriteRule {
    private static final int REMEMBERED = 4096;
    private static final int LONGEST_REMEMBERED = 256;

    private final String source;
    private final TopicTemplate destination;
    private final Pattern expression;

    /** The groups of a topic; none if the expression does not match it. */
    private record Found(RewriteRule rule, String topic, String[] groups) {}

    /** What expressions have found lately: publishers repeat their topics. A thread may miss what another one has put. */
    private static final Found[] RECENT = new Found[REMEMBERED];

    RewriteRule(Table row) {
        source = row.read("source_topic_filter", text -> text);
        if (!Topics.isValidFilter(source)) {
            throw row.invalid("source_topic_filter", "it must be a topic filter");
        }
        destination = row.read("dest_topic", text -> new TopicTemplate(text, true));
        try {
            expression = row.read("regex", Pattern::compile);
        } catch (PatternSyntaxException e) {
            throw row.invalid("regex", e.getDescription());
        }
    }

    /** The filter of the topics that it is for. */
    public String source() {
        return source;
    }

    /** What becomes of a topic or filter; null if a group or a name is missing, or a group leads to a reserved topic. The client may be null. */
    public String apply(ClientInfo client, String topic) {
        String[] groups = groups(topic);
        String rewritten = destination.fill(client, group -> group < groups.length ? groups[group] : null);
        return rewritten != null && isChosenByBridge(client, topic, rewritten) ? null : rewritten;
    }

    /** No access rule checks the result for a bridge, so a group must not choose a reserved topic. The core guards those of tenants. */
    private boolean isChosenByBridge(ClientInfo client, String topic, String rewritten) {
        return destination.beginsWithGroup()
                && rewritten.startsWith("$")
                && !topic.startsWith("$")
                && !Tenant.isMounted(rewritten)
                && client != null
                && client.connection().isInner();
    }

    private String[] groups(String topic) {
        int place = topic.hashCode() & RECENT.length - 1;
        Found known = RECENT[place];
        if (known != null && known.rule == this && known.topic.equals(topic)) {
            return known.groups;
        }
        Matcher matcher = expression.matcher(topic);
        String[] groups = new String[matcher.find() ? matcher.groupCount() + 1 : 0];
        Arrays.setAll(groups, matcher::group);
        if (topic.length() <= LONGEST_REMEMBERED) {
            RECENT[place] = new Found(this, topic, groups);
        }
        return groups;
    }
}
