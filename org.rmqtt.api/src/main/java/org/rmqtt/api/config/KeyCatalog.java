package org.rmqtt.api.config;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.annotation.versioning.ProviderType;

/** Knows what the keys of configuration files take, so that a value is checked before it is set. Thread-safe. */
@ProviderType
public interface KeyCatalog {
    /** The PID of a plug-in: its bundle name, which is its RMQTT name with other dots. */
    static String pid(String plugin) {
        return "org." + plugin.replace('-', '.');
    }

    /** Whether the values of a key are secrets, or may have one, and so are neither shown nor written to files or logs. */
    static boolean isSecret(String key) {
        return key.endsWith("password")
                || key.endsWith("token")
                || key.endsWith("secret")
                || key.endsWith("headers")
                || key.contains("headers.")
                || key.matches(
                        "bridges\\..*\\.(auth\\.(data|jwt|jwt_seed|nkey)|sasl\\.jaas\\.config|ssl\\.key\\.pem|ssl\\.keystore\\.key)")
                || key.matches(
                        "bridges\\.\\d+\\.properties\\..*(passphrase|key\\.pem|oauthbearer\\.config|user\\.info)")
                || key.endsWith("redis.url")
                || key.endsWith("redis-cluster.urls");
    }

    /** The same for one value: a URL or the address of a server may have credentials, and a constant parameter may be one. */
    static boolean isSecret(String key, Object value) {
        String text = value instanceof Object[] list ? Arrays.toString(list) : String.valueOf(value);
        Stream<?> items = value instanceof Object[] array
                ? Arrays.stream(array)
                : value instanceof Collection<?> collection ? collection.stream() : Stream.of(text);
        return isSecret(key)
                || items.anyMatch(
                        item -> String.valueOf(item).matches("(?s)\\s*(?:[\\w+.:-]+://.*[@?].*|jdbc:.*[;(].*)"))
                || key.contains("_req.params.") && !text.matches("(?:%\\w|\\$\\{[\\w.]+})*")
                || key.matches("bridges\\.\\d+\\.servers?") && text.contains("@")
                || key.matches("bridges\\.\\d+\\.server") && text.contains("?")
                || key.matches("bridges\\.\\d+\\.url") && text.matches("(?s).*[@?;].*");
    }

    /**
     * Converts a value of a file, or of JSON, to what Config Admin gets.
     *
     * @param plugin RMQTT's name of a plug-in; of one whose keys are not known every key takes everything
     * @param key the key as in the file of the plug-in
     * @param value a string, a number, true, false or a list of these
     * @throws IllegalArgumentException if there is no such key, if it has no effect, or if it does not take the value; the
     *     message names the key, the value and what is allowed
     */
    Object convert(String plugin, String key, Object value);

    /**
     * Checks that all values of a plug-in fit together.
     *
     * @throws IllegalArgumentException if they do not; the message says why
     */
    default void check(String plugin, Map<String, ?> properties) {}

    /** A text without the user information and the query of its URLs, either of which may be a credential. */
    static String withoutUrlSecrets(String text) {
        return text.replaceAll("://[^/\\s\"']*@", "://***@").replaceAll("(://[^?\\s\"']*\\?)[^\\s\"']+", "$1***");
    }

    /** A value as it may be shown: a rule may have a password. */
    static String masked(String entry) {
        return entry.replaceAll(
                "(?is)(\\b(?:pass|pw)\\w*[\"']?\\s*=\\s*)(?:\"{3}.*?\"{3}|'{3}.*?'{3}|\"(?:[^\"\\\\]++|\\\\.)*+\"|'[^']*'|[^,}\\s]+)",
                "$1\"***\"");
    }

    /**
     * The keys in the lists of tables of a plug-in, which Metatype cannot describe.
     *
     * @param present the keys that have values; their tables are described, or else the first one
     */
    default List<DeclaredKey> tableKeys(String plugin, Set<String> present) {
        return List.of();
    }
}
