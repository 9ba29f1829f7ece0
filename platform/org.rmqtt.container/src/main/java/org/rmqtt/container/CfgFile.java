package org.rmqtt.container;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jetbrains.annotations.Nullable;

/**
 * Undoes what Felix File Install does to the values of a {@code .cfg} file: it reads UTF-8 as ISO-8859-1, and erases each placeholder that it
 * does not know, such as <code>${username}</code>. Either would silently disable a deny rule.
 */
final class CfgFile {
    private static final String FILE_NAME = "felix.fileinstall.filename";
    private static final String BYTE_ORDER_MARK = "\u00EF\u00BB\u00BF";
    private static final Pattern HIGH_BYTES = Pattern.compile("[\\x80-\\xFF]+");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^${}]+|\\$)}");
    private static final Pattern ESCAPED_PLACEHOLDER = Pattern.compile("\\$\\\\\\{([^{}\\\\]+)\\\\?}");

    private CfgFile() {}

    /** The properties as they were written. {@code framework} looks up a framework property. */
    static Map<String, Object> asWritten(Map<String, Object> loaded, UnaryOperator<@Nullable String> framework) {
        if (!(loaded.get(FILE_NAME) instanceof String url) || !url.endsWith(".cfg")) {
            return loaded;
        }
        Properties file = read(url);
        Map<String, Object> written = new HashMap<>();
        loaded.forEach((key, value) -> {
            String name = key.startsWith(BYTE_ORDER_MARK) ? key.substring(BYTE_ORDER_MARK.length()) : key;
            // behind a byte order mark, a comment or an empty line has become a key
            if (!name.isEmpty() && !name.startsWith("#")) {
                written.put(
                        decoded(name),
                        value instanceof String text && !key.equals(FILE_NAME)
                                ? decoded(withPlaceholders(text, file.getProperty(key, ""), file, framework))
                                : value);
            }
        });
        return written;
    }

    private static Properties read(String url) {
        Properties file = new Properties();
        try (InputStream in = Files.newInputStream(Path.of(URI.create(url)))) {
            file.load(in);
        } catch (IOException | IllegalArgumentException e) {
            // the configuration is about to be deleted, or File Install reports the problem
            file.clear();
        }
        return file;
    }

    /** A value that has been changed in Config Admin since the file was read stays as it is. */
    private static String withPlaceholders(
            String loaded, String raw, Properties file, UnaryOperator<@Nullable String> framework) {
        String erased = substituted(raw, file, framework, placeholder -> "");
        // File Install also removes some backslashes, which the properties syntax has kept
        if (!erased.replace("\\", "").equals(loaded.replace("\\", ""))) {
            return loaded;
        }
        return ESCAPED_PLACEHOLDER
                .matcher(substituted(raw, file, framework, placeholder -> placeholder))
                .replaceAll("\\${$1}");
    }

    private static String substituted(
            String raw, Properties file, UnaryOperator<@Nullable String> framework, UnaryOperator<String> unknown) {
        return PLACEHOLDER
                .matcher(raw)
                .replaceAll(found -> Matcher.quoteReplacement(
                        Objects.requireNonNullElse(value(found, file, framework), unknown.apply(found.group()))));
    }

    private static @Nullable String value(
            MatchResult placeholder, Properties file, UnaryOperator<@Nullable String> framework) {
        String name = placeholder.group(1);
        if (name.startsWith("env:")) {
            return System.getenv().getOrDefault(name.substring("env:".length()), "");
        }
        return file.containsKey(name) ? file.getProperty(name) : framework.apply(name);
    }

    /** Leaves the text of a file that really is in ISO-8859-1. */
    private static String decoded(String text) {
        return HIGH_BYTES.matcher(text).replaceAll(bytes -> {
            try {
                return UTF_8.newDecoder()
                        .decode(ISO_8859_1.encode(bytes.group()))
                        .toString();
            } catch (CharacterCodingException e) {
                return bytes.group();
            }
        });
    }
}
