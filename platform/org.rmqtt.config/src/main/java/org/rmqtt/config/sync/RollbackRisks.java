package org.rmqtt.config.sync;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import org.rmqtt.api.config.ConfigFile;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.RevocationFile;
import org.rmqtt.config.key.Section;
import org.rmqtt.config.load.Loaded;

/** Finds the access that a rollback to an earlier release would give back. Calls block. */
public final class RollbackRisks {
    private static final Duration TOLERATED_OFFSET = Duration.ofMinutes(1);

    private RollbackRisks() {}

    /** One sentence for each risk, with its remedy. {@code mainFile} is null if the node has none. */
    public static List<String> of(Loaded loaded, PluginCatalog catalog, Path mainFile, Path dataDir) {
        String main = Objects.toString(mainFile, null);
        List<String> risks = new ArrayList<>();
        for (String plugin : loaded.started(catalog)) {
            Section section = catalog.of(plugin);
            if (section != null) {
                risks.addAll(ofPlugin(plugin, section, loaded, name -> ConfigFile.beside(main, name), dataDir));
            }
        }
        try {
            Set<String> keys = RevocationFile.in(dataDir).read().keySet();
            if (!keys.isEmpty()) {
                risks.add("the revocation of " + keys.iterator().next() + (keys.size() > 1 ? " and other keys" : "")
                        + " is not committed, and earlier releases forget it; restore the quorum before a rollback");
            }
        } catch (IOException e) {
            risks.add("cannot tell whether revocations await a quorum: " + e.getMessage());
        }
        if (!NewKeys.isFinalized(dataDir)) {
            risks.addAll(ofClock(dataDir.resolve("clock")));
        }
        return risks;
    }

    /** Before the finalization, only a node whose clock differs from its cluster's has an offset. */
    private static List<String> ofClock(Path file) {
        Properties checkpoint = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            checkpoint.load(in);
            Duration offset = Duration.ofMillis(Long.parseLong(checkpoint.getProperty("offset", "")))
                    .abs();
            return offset.compareTo(TOLERATED_OFFSET) <= 0
                    ? List.of()
                    : List.of(
                            "the system clock differs from the cluster's time by " + offset.toSeconds()
                                    + " s, and earlier releases expire bans and tokens by it; correct the clock before a rollback");
        } catch (IOException | IllegalArgumentException e) {
            // the node has no offset without this file
            return List.of();
        }
    }

    private static List<String> ofPlugin(
            String plugin, Section section, Loaded loaded, Function<String, Path> files, Path dataDir) {
        List<String> risks = new ArrayList<>();
        try {
            Table settings = section.component()
                    .read(loaded.properties().getOrDefault(section.pid(), Map.of()))
                    .settings();
            for (SettingsCheck check : section.component().checks()) {
                risks.addAll(check.checkRollback(settings, files, dataDir));
            }
        } catch (RuntimeException | LinkageError e) {
            risks.add("the rollback check of " + plugin + " failed: " + e);
        }
        return risks;
    }
}
