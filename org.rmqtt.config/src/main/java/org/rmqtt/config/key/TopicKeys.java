package org.rmqtt.config.key;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.topic.rule.AutoFilter;
import org.rmqtt.topic.rule.RewriteRules;
import org.rmqtt.topic.rule.Row;

/** The lists of tables of the plug-ins that work on topics, which are checked together. */
public final class TopicKeys {
    private static final String REWRITE = "rmqtt-topic-rewrite";
    private static final String AUTO = "rmqtt-auto-subscription";

    private TopicKeys() {}

    /**
     * Checks the tables of a plug-in, if it is one of these.
     *
     * @throws Row.WrongException with the first thing that is wrong
     */
    public static void check(String plugin, Map<String, ?> properties) {
        if (plugin.equals(REWRITE)) {
            new RewriteRules(properties);
        } else if (plugin.equals(AUTO)) {
            AutoFilter.all(properties);
        }
    }

    /** The keys of the rules or subscriptions that some paths are in, and of one more. */
    public static List<DeclaredKey> declared(String plugin, Section section, Set<String> paths) {
        List<String> forms =
                switch (plugin) {
                    case REWRITE ->
                        List.of("rules.#.action", "rules.#.source_topic_filter", "rules.#.dest_topic", "rules.#.regex");
                    case AUTO -> List.of("subscribes.#.topic_filter", "subscribes.#.qos");
                    default -> List.of();
                };
        long tables =
                paths.stream().filter(path -> path.endsWith("topic_filter")).count();
        return LongStream.rangeClosed(0, tables)
                .boxed()
                .flatMap(table -> forms.stream().map(form -> form.replace("#", table.toString())))
                .map(path -> new DeclaredKey(path, section.key(path).type(), null, ""))
                .toList();
    }
}
