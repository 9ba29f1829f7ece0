package org.rmqtt.tools.cert;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.UUID;
import java.util.regex.Pattern;

/** The names of devices, which become common names, user names and file names. */
final class DeviceNames {
    private static final String VISIBLE_NON_ASCII = "[^\\p{ASCII}\\p{C}\\p{Z}]";

    /**
     * RFC 5280 allows 64 characters. The other ASCII characters have a meaning in a subject, or in a topic filter into which an access rule
     * inserts the name.
     */
    private static final Pattern NAME =
            Pattern.compile("(?:\\w|%1$s)(?:[\\w.@: -]|%1$s){0,63}(?<! )".formatted(VISIBLE_NON_ASCII));

    /** What the JVM substitutes for the bytes of an argument that its locale cannot decode. */
    private static final char REPLACEMENT = 0xFFFD;

    /** With the suffixes, a name stays below the 255 bytes of common file systems. */
    private static final int MAX_FILE_NAME = 200;

    private DeviceNames() {}

    /** @throws IllegalArgumentException if a device cannot have this name */
    static void require(String name) {
        if (name.indexOf(REPLACEMENT) >= 0) {
            throw new IllegalArgumentException(
                    "the name is not valid in the character set of this locale; run the command with LC_ALL=C.UTF-8");
        } else if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    name.replaceAll("\\p{C}", "?")
                            + " is not a user name: expected up to 64 letters, digits, inner spaces, non-ASCII characters and the characters _.@:-");
        }
    }

    /** Percent-encoded, so that it is distinct for each name, and valid in every locale and on Windows. A long one ends in a hash. */
    static String fileName(String name) {
        String encoded = URLEncoder.encode(name, UTF_8).replace("+", "%20").replace("%40", "@");
        if (encoded.length() <= MAX_FILE_NAME) {
            return encoded;
        }
        String hash = "~" + UUID.nameUUIDFromBytes(name.getBytes(UTF_8));
        return encoded.substring(0, MAX_FILE_NAME - hash.length()) + hash;
    }
}
