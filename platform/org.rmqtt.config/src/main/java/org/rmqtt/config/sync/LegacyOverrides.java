package org.rmqtt.config.sync;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.Loader;
import org.rmqtt.config.load.Overrides;
import org.rmqtt.config.load.Value;
import org.rmqtt.support.toml.Canonical;
import org.rmqtt.support.toml.FileText;
import org.rmqtt.support.toml.StateFile;

/** Converts the overlay and the file {@code secrets} of earlier releases to {@link Overrides}. A crash leaves it repeatable. */
final class LegacyOverrides {
    private LegacyOverrides() {}

    /** Leaves the files alone while the configuration is invalid. */
    static void migrate(ConfigFiles files, Path dataDirectory, PluginCatalog catalog) throws IOException {
        StateFile secrets = new StateFile(dataDirectory.resolve("secrets"));
        Map<Path, FileText> texts = files.texts();
        List<Path> overlays = texts.keySet().stream().filter(files::isOverlay).toList();
        if (overlays.isEmpty() && !Files.exists(secrets.path())) {
            return;
        }
        Loaded old = Loader.load(files.sources(texts, Overrides.NONE), catalog);
        if (!old.isUsable()) {
            return;
        }
        Map<String, Map<String, Object>> changes = new HashMap<>();
        old.configured()
                .forEach((pid, values) -> values.forEach((key, value) -> {
                    if (overlays.stream().anyMatch(file -> value.location().startsWith(file.toString()))) {
                        changes.computeIfAbsent(pid, any -> new HashMap<>()).put(key, value.value());
                    }
                }));
        // by "PID property": the digest of the value that the secret overrides, a space, and the secret
        for (Map.Entry<String, String> each : secrets.read().entrySet()) {
            String[] place = each.getKey().split(" ", 2);
            String[] stored = each.getValue().split(" ", 2);
            if (place.length < 2 || stored.length < 2) {
                throw new IOException(secrets.path() + " is corrupt; delete it and set the secrets again");
            }
            Value overridden = old.values().getOrDefault(place[0], Map.of()).get(place[1]);
            long digest = Canonical.digest(overridden == null ? null : Canonical.of(overridden.value()));
            boolean isOfDeletedListener =
                    place[0].contains("~") && !old.values().containsKey(place[0]);
            if (!isOfDeletedListener && stored[0].equals(Long.toHexString(digest))) {
                Object secret = Canonical.parse(stored[1]);
                changes.computeIfAbsent(place[0], any -> new HashMap<>())
                        .put(place[1], secret instanceof List<?> ? Section.plain(secret) : secret.toString());
            }
        }
        overlays.forEach(texts::remove);
        Loaded plain = Loader.load(files.sources(texts), catalog);
        Map<String, Map<String, Object>> configured = Loaded.properties(plain.configured());
        Overrides overrides = plain.overrides();
        for (Map.Entry<String, Map<String, Object>> each : changes.entrySet()) {
            overrides =
                    overrides.with(each.getKey(), each.getValue(), configured.getOrDefault(each.getKey(), Map.of()));
        }
        files.overridesFile().write(overrides.encode());
        // in this order, since a repeated migration must not put an overlay's value over a secret
        for (Path overlay : overlays) {
            Files.delete(overlay);
        }
        Files.deleteIfExists(secrets.path());
    }
}
