package org.rmqtt.bridge.settings;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The syntax of the key {@code server} of MQTT bridges and links. */
public final class MqttServers {
    /** What a valid list looks like, for error messages. */
    public static final String EXPECTED =
            "an address such as tcp://host:1883, tls://host:8883 or wss://host/mqtt, or several with commas between them";

    private static final Pattern BEFORE_SCHEME = Pattern.compile("(?i),\\s*(?=(?:tcp|tls|ssl|mqtts?|wss?)://)");

    private MqttServers() {}

    /** Whether a string is a valid value of {@code server}. */
    public static boolean isValid(String text) {
        return !text.contains("@")
                && split(text).stream()
                        .allMatch(server -> ServerUrl.parse(server)
                                .filter(url -> url.scheme().matches("wss?")
                                        || (url.scheme().matches("|tcp|tls|ssl|mqtts?")
                                                && url.path().length() <= 1))
                                .isPresent());
    }

    /** The servers of a list. A comma in a WebSocket path separates only if a scheme follows it. */
    public static List<String> split(String text) {
        List<String> servers = Arrays.stream(BEFORE_SCHEME.split(text, -1))
                .flatMap(part -> ServerUrl.parse(part).isPresent() ? Stream.of(part) : Stream.of(part.split(",", -1)))
                .toList();
        // the name of a subscription file depends on the exact string
        return servers.size() == 1
                ? servers
                : servers.stream().map(String::strip).toList();
    }
}
