package org.rmqtt.config.key;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.rmqtt.api.config.DefaultPlugins;

/**
 * The plug-ins of RMQTT that have no bundle here, because the core does their work. {@value DefaultPlugins#DELAYED} differs from the
 * others: it cannot be stopped, and the keys of its file are aliases for keys of {@code rmqtt.toml}.
 */
public final class CorePlugins {
    /** The names that a configuration may use without a jar that provides them. */
    public static final List<String> NAMES = Stream.concat(
                    DefaultPlugins.OF_THE_CORE.stream(), Stream.of(DefaultPlugins.DELAYED))
            .toList();

    private CorePlugins() {}

    /** The key of {@code rmqtt.toml} for which a key in a plug-in's file is an alias; empty if the key is the plug-in's own. */
    public static Optional<String> mainPath(String plugin, String path) {
        return plugin.equals(DefaultPlugins.DELAYED) ? Optional.of("mqtt.delayed_" + path) : Optional.empty();
    }
}
