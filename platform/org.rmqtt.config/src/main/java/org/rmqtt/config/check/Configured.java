package org.rmqtt.config.check;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.load.Loaded;

/** The values that a configuration sets for one listener or component. A key that has its component's default is absent. */
record Configured(Map<String, Object> values) {
    static Configured of(Loaded loaded, String pid) {
        return new Configured(loaded.properties().getOrDefault(pid, Map.of()));
    }

    static Configured plugin(Loaded loaded, String plugin) {
        return of(loaded, KeyCatalog.pid(plugin));
    }

    static List<Configured> enabledListeners(Loaded loaded) {
        return loaded.properties().entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(Catalog.LISTENER_PID))
                .map(entry -> new Configured(entry.getValue()))
                .filter(listener -> !listener.text("enable").equals("false"))
                .toList();
    }

    Set<String> keys() {
        return values.keySet();
    }

    String text(String key) {
        return values.getOrDefault(key, "").toString();
    }

    List<String> texts(String key) {
        return List.of((String[]) new ValueType.Texts().convert(values.getOrDefault(key, "")));
    }

    boolean has(String key) {
        return !text(key).isBlank();
    }

    boolean isTrue(String key) {
        return text(key).equals("true");
    }

    /** Whether a limit is set for which 0 means none. */
    boolean limits(String key) {
        return text(key).matches(".*[1-9].*");
    }

    /** The prefix of a listener's keys in {@code rmqtt.toml}. */
    String listenerName() {
        return "listener." + text("name");
    }

    boolean isPlaintextListener() {
        return List.of("tcp", "ws").contains(text("kind"));
    }

    boolean isWebSocketListener() {
        return text("kind").startsWith("ws");
    }

    /** A loopback listener with the PROXY protocol or trusted proxies serves the clients of its proxy. */
    boolean isReachableListener() {
        return !isLoopbackListener()
                || isTrue("proxy_protocol")
                || (isWebSocketListener() && !texts("trusted_proxies").isEmpty());
    }

    boolean isLoopbackListener() {
        return ConfigValues.isLoopback(text("addr"))
                || ValueType.SocketAddress.unixPath(text("addr")).isPresent();
    }
}
