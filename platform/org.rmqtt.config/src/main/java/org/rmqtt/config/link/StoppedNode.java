package org.rmqtt.config.link;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.rmqtt.api.config.ConfigFile;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;
import org.rmqtt.config.sync.ConfigFiles;
import org.rmqtt.config.sync.ConfigStore;
import org.rmqtt.config.sync.UsabilityCheck;
import org.rmqtt.support.backup.FileTrees;
import org.rmqtt.support.link.LinkStore;

/** The files of a node that does not run, changed as the node itself would change them. */
final class StoppedNode implements LinkStore {
    private static final String LISTED = "default_startups";
    private static final String DISABLED = "disabled_default_startups";

    private final PluginCatalog catalog;
    private final Path main;
    private final Path dataDir;
    private final ConfigStore store;

    StoppedNode(PluginCatalog catalog, Path main, Path dataDir) throws IOException {
        this.catalog = catalog;
        this.main = main;
        this.dataDir = dataDir;
        ConfigFiles files = new ConfigFiles(main, dataDir, System.getenv(), Map.of(), ignoredFile -> {});
        try {
            store = new ConfigStore(new UsabilityCheck(catalog, files, any -> true), dataDir, any -> true);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public Map<String, Map<String, Object>> properties() {
        return store.loaded().properties();
    }

    @Override
    public boolean isClustered() {
        return started().stream().anyMatch(name -> name.startsWith("rmqtt-cluster-"));
    }

    @Override
    public void requireValid(String plugin, String key, Object value) {
        Section section = catalog.of(plugin);
        if (section == null) {
            throw new IllegalArgumentException("the plug-in " + plugin + " is not installed");
        }
        section.convert(key, value);
    }

    @Override
    public Path file(String name) {
        return ConfigFile.beside(main.toString(), name);
    }

    @Override
    public String change(String plugin, UnaryOperator<Map<String, Object>> edit, List<String> warnings)
            throws IOException {
        String place = store.changeWithSecrets(
                KeyCatalog.pid(plugin), edit.apply(properties().getOrDefault(KeyCatalog.pid(plugin), Map.of())));
        handOverOverrides();
        if (isClustered()) {
            warnings.add("no node runs on " + dataDir + ", so only this node of the cluster was changed. Copy the"
                    + " changes to the other nodes. On a running node, this command changes all nodes");
        }
        return place;
    }

    /** A node without the plug-in has had no grant. */
    @Override
    public Optional<String> backlog(String plugin, String grant) {
        return started().contains(plugin)
                ? Optional.of("a stopped node cannot tell whether there is one")
                : Optional.empty();
    }

    private Set<String> started() {
        return store.loaded().started(catalog);
    }

    @Override
    public void startPlugin(String plugin) throws IOException {
        if (started().contains(plugin)) {
            return;
        }
        Map<String, Object> lists = new HashMap<>();
        if (names(LISTED).noneMatch(plugin::equals)) {
            lists.put(LISTED, Stream.concat(names(LISTED), Stream.of(plugin)).toList());
        }
        if (names(DISABLED).anyMatch(plugin::equals)) {
            lists.put(
                    DISABLED,
                    names(DISABLED).filter(name -> !name.equals(plugin)).toList());
        }
        store.change(Catalog.PLUGINS_PID, lists);
        handOverOverrides();
    }

    private Stream<String> names(String list) {
        return properties().getOrDefault(Catalog.PLUGINS_PID, Map.of()).get(list) instanceof String[] names
                ? Stream.of(names)
                : Stream.empty();
    }

    /** The node must be able to read what root has written to its data directory. */
    private void handOverOverrides() throws IOException {
        for (String name : List.of("config", "config/overrides")) {
            if (Files.exists(dataDir.resolve(name))) {
                FileTrees.handOver(dataDir.resolve(name), dataDir);
            }
        }
    }
}
