package org.rmqtt.tools.init;

import static java.util.stream.Collectors.joining;

import java.nio.file.Path;
import java.util.HexFormat;

/** Quotes values for the commands that are printed, and for the files that are written. */
public final class Quoting {
    private Quoting() {}

    /** One word of a POSIX shell. */
    public static String word(Path path) {
        String text = path.toString();
        return text.matches("[\\w./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** A path as a TOML basic string. */
    public static String quote(Path path) {
        return quote(path.toString());
    }

    /** A TOML basic string. */
    public static String quote(String text) {
        return text.codePoints()
                .mapToObj(c -> Character.isISOControl(c)
                        ? "\\u" + HexFormat.of().toHexDigits((char) c)
                        : (c == '"' || c == '\\' ? "\\" : "") + Character.toString(c))
                .collect(joining("", "\"", "\""));
    }
}
