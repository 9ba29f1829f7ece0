package org.rmqtt.bridge.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.rmqtt.api.config.OwnerFile;
import org.rmqtt.api.mqtt.TopicFilter;

/**
 * The filters that a bridge's persistent session may have at its server, so that those of removed entries can be unsubscribed after a
 * restart too. One URL-encoded filter per line.
 */
final class SubscriptionFile {
    private final Path file;

    SubscriptionFile(Path dataDir, String server, String clientId) {
        file = dataDir.resolve("bridge-subscriptions")
                .resolve(UUID.nameUUIDFromBytes((server + " " + clientId).getBytes(UTF_8))
                        .toString());
    }

    /** Records the current filters beside the earlier ones, and returns the earlier ones that are not current. */
    Set<String> add(Set<String> current) throws IOException {
        Set<String> all = new TreeSet<>();
        if (Files.exists(file)) {
            new String(Files.readAllBytes(file), UTF_8)
                    .lines()
                    .filter(line -> line.matches("(?:[\\w.*+-]|%\\p{XDigit}{2})++"))
                    .map(line -> URLDecoder.decode(line, UTF_8))
                    .filter(filter -> TopicFilter.parse(filter).isPresent())
                    .forEach(all::add);
        }
        if (all.addAll(current)) {
            replace(all);
        }
        all.removeAll(current);
        return all;
    }

    /** Records that the session has only these. */
    void replace(Set<String> filters) throws IOException {
        OwnerFile.write(
                file,
                filters.stream()
                        .map(filter -> URLEncoder.encode(filter, UTF_8) + "\n")
                        .collect(Collectors.joining())
                        .getBytes(UTF_8));
    }
}
