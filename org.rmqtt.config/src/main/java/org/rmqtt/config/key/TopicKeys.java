package org.rmqtt.config.key;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.topic.rule.AutoFilter;
import org.rmqtt.topic.rule.RewriteRules;
import org.rmqtt.topic.rule.Row;

/** The keys of the plug-ins that work on topics. */
public final class TopicKeys {
    private static final String REWRITE = "rmqtt-topic-rewrite";
    private static final String AUTO = "rmqtt-auto-subscription";
    private static final ValueType TEXT = new ValueType.Text();
    private static final ValueType BOOL = new ValueType.Flag();

    /** By the name of the plug-in. A list without tables is a key of its own. */
    public static final Map<String, Section> SECTIONS = Map.of(
            REWRITE,
            new Section(
                            "org.rmqtt.topic.rewrite",
                            Key.of("priority", new ValueType.Limit(0)),
                            Key.of("restore_topics", BOOL))
                    .withFamily("rules", new ValueType.Texts())
                    .withFamily("rules\\.\\d+\\.(action|source_topic_filter|dest_topic|regex)", TEXT),
            AUTO,
            new Section("org.rmqtt.auto.subscription")
                    .withFamily("subscribes", new ValueType.Texts())
                    .withFamily("subscribes\\.\\d+\\.topic_filter", TEXT)
                    .withFamily("subscribes\\.\\d+\\.(qos|retain_handling)", new ValueType.Whole(0, 2))
                    .withFamily("subscribes\\.\\d+\\.(no_local|retain_as_published)", BOOL),
            "rmqtt-p2p-messaging",
            new Section("org.rmqtt.p2p.messaging", Key.of("mode", new ValueType.OneOf("prefix", "suffix", "both"))));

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
    public static List<DeclaredKey> declared(String plugin, Set<String> paths) {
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
                .map(path ->
                        new DeclaredKey(path, SECTIONS.get(plugin).key(path).type(), null, ""))
                .toList();
    }
}
