package org.rmqtt.config.sync;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.rmqtt.api.config.ConfigFile;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;
import org.rmqtt.config.load.Loaded;

/** Finds the messages that a rollback to the previous release would drop, and asks the plug-ins for the access that it would give back. Calls block. */
public final class RollbackRisks {
    private RollbackRisks() {}

    /** One sentence for each risk, with its remedy. {@code mainFile} is null if the node has none. */
    public static List<String> of(Loaded loaded, PluginCatalog catalog, Path mainFile, Path dataDir) {
        String main = Objects.toString(mainFile, null);
        Set<String> started = loaded.started(catalog);
        List<String> risks = new ArrayList<>(ChangedDefaults.in(loaded, started));
        for (String plugin : started) {
            Section section = catalog.of(plugin);
            if (section != null) {
                risks.addAll(ofPlugin(plugin, section, loaded, name -> ConfigFile.beside(main, name), dataDir));
            }
        }
        return risks;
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
