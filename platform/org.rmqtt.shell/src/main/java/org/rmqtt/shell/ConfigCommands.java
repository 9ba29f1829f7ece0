package org.rmqtt.shell;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.felix.service.command.Descriptor;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.api.time.BrokerTime;

/** The commands for the configuration of this node and of a Raft cluster. */
@Component(
        name = "org.rmqtt.shell.config",
        service = ConfigCommands.class,
        property = {"osgi.command.scope=rmqtt", "osgi.command.function=config"})
public final class ConfigCommands {
    static final String AUTHOR = "(shell)";

    private final ClusterConfig config;
    private final NodeConfig node;
    private final KeyCatalog keys;

    /** For the cluster of this node. */
    @Activate
    public ConfigCommands(@Reference ClusterConfig config, @Reference NodeConfig node, @Reference KeyCatalog keys) {
        this.node = node;
        this.config = config;
        this.keys = keys;
    }

    /** Shows the history, or commits a change. */
    @Descriptor(
            "the configuration: config show [PREFIX], config history, config set PLUGIN KEY VALUE..., config unset PLUGIN KEY, config start|stop PLUGIN, config rollback VERSION")
    public Object config(String... words) throws InterruptedException, TimeoutException {
        if (words.length == 1 && words[0].equals("history")) {
            return history();
        } else if (words.length > 0 && words.length <= 2 && words[0].equals("show")) {
            return show(words.length == 1 ? "" : words[1]);
        }
        long version = Commands.await(commit(List.of(words)));
        Commands.await(config.whenApplied(version));
        return "committed version " + version;
    }

    private CompletionStage<Long> commit(List<String> words) {
        String verb = words.isEmpty() ? "" : words.get(0);
        if (verb.equals("set") && words.size() >= 4) {
            return config.configure(
                    AUTHOR,
                    words.get(1),
                    Map.of(words.get(2), value(words.get(1), words.get(2), words.subList(3, words.size()))));
        } else if (verb.equals("unset") && words.size() == 3) {
            return config.configure(AUTHOR, words.get(1), Collections.singletonMap(words.get(2), null));
        } else if (verb.matches("start|stop") && words.size() == 2) {
            return config.change(
                    AUTHOR,
                    ClusterConfig.PLUGINS,
                    Collections.singletonMap(words.get(1), verb.equals("start") ? "true" : null));
        } else if (verb.equals("rollback") && words.size() == 2 && words.get(1).matches("\\d{1,18}")) {
            return config.rollBack(AUTHOR, Long.parseLong(words.get(1)));
        }
        throw new UsageException(
                "expected config show [PREFIX], history, set PLUGIN KEY VALUE..., unset PLUGIN KEY, start PLUGIN, stop PLUGIN or rollback VERSION");
    }

    /** A word has no type, so it is what its key accepts: a number or a boolean, a string, or a list of one. */
    private Object value(String plugin, String key, List<String> words) {
        String word = words.get(0);
        Object typed = word.matches("true|false")
                ? Boolean.valueOf(word)
                : word.matches("0|-?[1-9]\\d{0,17}") ? Long.valueOf(word) : word;
        IllegalArgumentException refusal = null;
        for (Object candidate : words.size() > 1 ? List.<Object>of(words) : List.of(typed, word, words)) {
            try {
                return keys.convert(plugin, key, candidate);
            } catch (IllegalArgumentException e) {
                refusal = refusal == null ? e : refusal;
            }
        }
        throw refusal;
    }

    /** The keys of this node whose plug-in or name begins with a prefix. */
    private TextTable show(String prefix) {
        TextTable table = new TextTable("plugin", "key", "value", "source", "overrides");
        node.settings().stream()
                .filter(setting ->
                        setting.plugin().startsWith(prefix) || setting.key().startsWith(prefix))
                .forEach(setting -> table.row(
                        setting.plugin(),
                        setting.key(),
                        setting.value().text(),
                        source(setting.value()),
                        setting.overrides().stream()
                                .map(value -> value.text() + " (" + source(value) + ")")
                                .collect(Collectors.joining(", "))));
        return table;
    }

    private static String source(NodeConfig.Value value) {
        return (value.source() + " " + value.location()).strip();
    }

    private TextTable history() {
        TextTable table = new TextTable("version", "time", "author", "key", "before", "after");
        for (SettingsLog.Revision revision : config.history()) {
            Instant time = BrokerTime.toInstant(revision.timeMillis()).truncatedTo(ChronoUnit.SECONDS);
            revision.changes()
                    .forEach(change -> table.row(
                            revision.version(),
                            time.toString(),
                            revision.author(),
                            change.key(),
                            change.before(),
                            change.after()));
        }
        return table;
    }
}
