package org.rmqtt.config.key;

import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Stream;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.support.toml.TomlLiteral;

/** Formats the values of keys for operators. Secrets are masked. */
public final class ShownValues {
    /** The order of a list of settings. */
    public static final Comparator<NodeConfig.Setting> BY_PLUGIN_AND_KEY =
            Comparator.comparing(NodeConfig.Setting::plugin).thenComparing(NodeConfig.Setting::key);

    private static final String MASK = "***";

    private ShownValues() {}

    /** A value in TOML syntax. */
    public static String literal(String path, Object value) {
        if (KeyCatalog.isSecret(path, value) && !value.equals("")) {
            return MASK;
        }
        // masked before they are quoted, since escapes would hide a password from the mask
        return TomlLiteral.of(
                value instanceof Object[] items
                        ? Stream.of(items).map(ShownValues::masked).toList()
                        : value instanceof String ? masked(value) : value);
    }

    /** A value on one line. */
    public static String forLog(String path, Object value) {
        return KeyCatalog.isSecret(path, value)
                ? MASK
                : masked(value instanceof Object[] items ? Arrays.toString(items) : value)
                        .replace("\n", "\\n");
    }

    private static String masked(Object value) {
        return KeyCatalog.withoutUrlSecrets(KeyCatalog.masked(value.toString()));
    }
}
