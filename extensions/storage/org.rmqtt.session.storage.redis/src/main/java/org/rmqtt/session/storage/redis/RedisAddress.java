package org.rmqtt.session.storage.redis;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a Redis server is, and who one is there. Its text has no password.
 *
 * @param user null for the default one
 * @param password null for none
 */
record RedisAddress(String host, int port, boolean isSecure, String user, String password, int database) {
    private static final int PORT = 6379;
    private static final int MOST_PORT = 65_535;

    private static final Pattern FORM = Pattern.compile(
            "(?i)(rediss?)://(?:(?:([^:]*):)?(.*)@)?(\\[[0-9a-f:.]+(?:%[\\w.-]+)?]|[^\\[\\]:/?#@]+)(?::(\\d{1,5}))?(?:/(\\d{0,6}))?");

    /**
     * Reads what RMQTT takes: {@code redis://user:password@host:port/database}, or {@code rediss} for TLS.
     *
     * @throws IllegalArgumentException if it is none; the message says what is allowed, and not what was there
     */
    static RedisAddress parse(String url) {
        Matcher parts = FORM.matcher(url.strip());
        int port = parts.matches() && parts.group(5) != null ? Integer.parseInt(parts.group(5)) : PORT;
        if (!parts.matches() || port == 0 || port > MOST_PORT) {
            throw new IllegalArgumentException("it must be redis://user:password@host:port/database, or rediss:// for"
                    + " TLS; user, password, port and database are optional");
        }
        String user = parts.group(2);
        return new RedisAddress(
                parts.group(4).replaceAll("[\\[\\]]", ""),
                port,
                parts.group(1).equalsIgnoreCase("rediss"),
                user == null || user.isEmpty() ? null : decode(user),
                parts.group(3) == null ? null : decode(parts.group(3)),
                parts.group(6) == null || parts.group(6).isEmpty() ? 0 : Integer.parseInt(parts.group(6)));
    }

    private static String decode(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** The same at another place. */
    RedisAddress at(String otherHost, int otherPort) {
        return new RedisAddress(otherHost, otherPort, isSecure, user, password, database);
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
