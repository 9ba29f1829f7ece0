package org.rmqtt.bridge.settings;

import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.api.config.Table;

/**
 * The address of a server, without its credentials.
 *
 * @param scheme in lower case; empty if there is none
 * @param host a name or an address, without brackets
 * @param port 0 if there is none
 * @param path with the query; empty if there is none
 */
public record ServerUrl(String scheme, String host, int port, String path) {
    private static final Pattern FORM = Pattern.compile(
            "(?:([\\w+]+)://)?(?:[^/]*@)?(?:\\[([0-9A-Fa-f:.]+(?:%[\\w.-]+)?)]|([\\w.-]+))(?::(\\d{1,5}))?(/[!-~]*)?");

    /** Parses one address; empty if it is none. */
    public static Optional<ServerUrl> parse(String text) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches()) {
            return Optional.empty();
        }
        int port = parts.group(4) == null ? 0 : Integer.parseInt(parts.group(4));
        if (port > 65_535 || port == 0 && parts.group(4) != null) {
            return Optional.empty();
        }
        return Optional.of(new ServerUrl(
                Objects.requireNonNullElse(parts.group(1), "").toLowerCase(Locale.ROOT),
                Objects.requireNonNullElse(parts.group(2), parts.group(3)),
                port,
                Objects.requireNonNullElse(parts.group(5), "")));
    }

    /** The first server of a bridge. */
    public static ServerUrl of(Table bridge) {
        if (bridge.has("url")) {
            return parse(bridge.text("url").replaceFirst("(?s)(//[^/?#]*).*", "$1"))
                    .orElseThrow();
        }
        return parse(bridge.text(bridge.has("server") ? "server" : "servers").split("[,;]")[0])
                .orElseThrow();
    }

    /** Whether a text is a comma-separated list of addresses that all pass a test. */
    public static boolean areAll(String list, Predicate<ServerUrl> test) {
        return Arrays.stream(list.split(","))
                        .allMatch(text -> parse(text).filter(test).isPresent())
                && !list.startsWith(",");
    }

    /** The port, or a default if there is none. */
    public int port(int absent) {
        return port == 0 ? absent : port;
    }

    /** The host as written in a URL. */
    public String bracketedHost() {
        return host.contains(":") ? "[" + host + "]" : host;
    }
}
