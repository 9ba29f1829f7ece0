package org.rmqtt.session.storage.redis;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.rmqtt.api.config.Settings;

/**
 * Where a journal is kept.
 *
 * @param servers one, or some of a cluster
 * @param prefix what the names of all keys begin with
 * @param timeoutMillis how long an answer may take; 0 for ever
 */
record RedisPlace(List<RedisAddress> servers, String prefix, int timeoutMillis) {
    /** Tells this data folder from others, so that a node that begins anew need not wait for the one that it was. */
    private static final String IDENTITY = "redis.id";

    /**
     * What settings say.
     *
     * @param key what the keys of the settings begin with, for messages
     * @param node the number of the node, for <code>{node}</code> in a prefix
     * @throws IllegalArgumentException if it cannot be; no password is in the message
     */
    static RedisPlace of(
            Settings settings, String key, List<String> urls, String prefix, long timeoutMillis, String node) {
        List<RedisAddress> servers = new ArrayList<>();
        for (String url : urls) {
            try {
                servers.add(RedisAddress.parse(url));
            } catch (IllegalArgumentException e) {
                throw settings.bad(key + "url", url.isBlank() ? "" : "...", e.getMessage());
            }
        }
        if (servers.isEmpty()) {
            throw settings.bad(key + "urls", "", "at least one Redis Cluster server is required");
        }
        String name = prefix.strip().replace("{node}", node);
        if (name.isEmpty() || name.contains("{") || name.contains("}")) {
            throw settings.bad(key + "prefix", prefix, "it must be a string without braces, except in {node}");
        }
        return new RedisPlace(List.copyOf(servers), name, (int) timeoutMillis);
    }

    /** Who uses the place: this process, with a data folder. */
    static RedisStore.User user(Path data, String node) throws IOException {
        Path file = data.resolve(IDENTITY);
        if (!Files.exists(file)) {
            Files.writeString(file, UUID.randomUUID().toString());
        }
        long process = ProcessHandle.current().pid();
        return new RedisStore.User(
                Files.readString(file).strip(), () -> "node " + node + " on " + host() + ", process " + process);
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "an unknown host";
        }
    }
}
