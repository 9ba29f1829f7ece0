package org.rmqtt.topic.rule;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.config.ValueType;

/** The rules of {@code rmqtt-topic-rewrite}, of which the most specific one counts. Immutable. */
public final class RewriteRules {
    private static final ValueType ACTION = new ValueType.OneOf("publish", "subscribe", "all");

    private final Level publish = new Level();
    private final Level subscribe = new Level();

    private static final class Level {
        final Map<String, Level> below = new HashMap<>(2);
        RewriteRule rule;

        boolean add(RewriteRule added) {
            Level level = this;
            for (String name : added.source().split("/", -1)) {
                level = level.below.computeIfAbsent(name, any -> new Level());
            }
            boolean isNew = level.rule == null;
            level.rule = added;
            return isNew;
        }

        /** A name comes before {@code +}, and that before {@code #}. */
        RewriteRule find(String topic, int start) {
            RewriteRule found = start > topic.length() ? rule : null;
            boolean takesWildcards = start > 0 || !topic.startsWith("$");
            if (start <= topic.length()) {
                int slash = topic.indexOf('/', start);
                int end = slash < 0 ? topic.length() : slash;
                Level named = below.get(topic.substring(start, end));
                Level any = below.get("+");
                found = named == null ? null : named.find(topic, end + 1);
                if (found == null && takesWildcards && any != null && any != named) {
                    found = any.find(topic, end + 1);
                }
            }
            return found == null && takesWildcards && below.containsKey("#") ? below.get("#").rule : found;
        }
    }

    /**
     * Reads the tables of {@code rules}.
     *
     * @throws org.rmqtt.api.config.InvalidSettingException with the first thing that is wrong
     */
    public RewriteRules(List<Table> rules) {
        for (Table row : rules) {
            Object action = row.read("action", ACTION::convert);
            RewriteRule rule = new RewriteRule(row);
            if (!action.equals("subscribe") && !publish.add(rule)
                    || !action.equals("publish") && !subscribe.add(rule)) {
                throw row.invalid("source_topic_filter", "another rule has the same filter and action");
            }
        }
    }

    /** The rule for a topic that is published to, or null. */
    public RewriteRule forTopic(String topic) {
        return publish.find(topic, 0);
    }

    /** The rule for a filter, which is matched like a topic, or null. */
    public RewriteRule forFilter(String filter) {
        return subscribe.find(filter, 0);
    }
}
