package org.rmqtt.config.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.config.key.NodeProperties;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;
import org.rmqtt.config.key.TestCatalog;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.sync.ConfigFiles;
import org.rmqtt.config.sync.ConfigStore;
import org.rmqtt.config.sync.UsabilityCheck;

/** The configuration of one cluster node, on real files but without the framework. */
final class TestNode implements NodeProperties {
    static final String PLUGIN = "rmqtt-bridge-test";
    static final String PID = "org.rmqtt.bridge.test";

    private static final PluginCatalog CATALOG = TestCatalog.with(null);
    private static final LocalKeys LOCAL = new LocalKeys(List.of());

    final Path main;
    final Path plugin;
    final Map<String, String> environment = new HashMap<>();
    final Revisions revisions;
    boolean isWritable = true;

    private final Path data;
    private final Log log;
    private final SettingsScope scope =
            new SettingsScope(this, (name, key, value) -> Section.plain(value), () -> LOCAL, table -> {});
    private ConfigFiles files;
    private ConfigStore store;
    private Applier applier;

    /** The Raft log's part of the configuration. */
    static final class Log implements SettingsLog {
        private final Map<String, Entry> entries = new HashMap<>();
        private final List<Revision> history = new ArrayList<>();

        @Override
        public boolean isAvailable() {
            return true;
        }

        @Override
        public long version() {
            return history.size();
        }

        @Override
        public Map<String, Entry> entries() {
            return Map.copyOf(entries);
        }

        @Override
        public List<Revision> history() {
            return history;
        }

        @Override
        public CompletionStage<Long> append(String author, List<Change> changes) {
            history.add(new Revision(version() + 1, 0, author, changes));
            changes.forEach(change -> entries.put(change.key(), new Entry(change.after(), version(), 0)));
            return CompletableFuture.completedFuture(version());
        }
    }

    TestNode(Path directory, Log log) throws IOException {
        this.log = log;
        main = directory.resolve("rmqtt.toml");
        plugin = Files.createDirectories(directory.resolve("plugins")).resolve(PLUGIN + ".toml");
        data = directory.resolve("data");
        revisions = new Revisions(log, () -> List.of(scope), () -> LOCAL);
    }

    void start() throws IOException {
        files = new ConfigFiles(main, data, Map.copyOf(environment), Map.of(), warning -> {});
        store = new ConfigStore(new UsabilityCheck(CATALOG, files, name -> false), data, file -> isWritable);
        assertThat(store.loaded().isUsable())
                .as("%s", store.loaded().problems())
                .isTrue();
        applier = new Applier(data);
        catchUp();
    }

    void reload() throws IOException {
        Loaded fresh = store.resolve(files.texts());
        assertThat(fresh.refusal(store.loaded())).isEmpty();
        store.accept(files.texts(), fresh);
        catchUp();
    }

    void catchUp() {
        // the second pass sees the result of the first, as the next poll would
        for (int pass = 0; pass < 2; pass++) {
            applier.applyAll(scope, log.version(), log.entries(), LOCAL);
        }
        assertThat(applier.failures()).isEmpty();
    }

    @Override
    public Map<String, Map<String, Object>> properties() {
        return store.loaded().properties();
    }

    @Override
    public PluginCatalog catalog() {
        return CATALOG;
    }

    @Override
    public void change(String pid, Map<String, ?> changes) throws IOException {
        store.change(pid, changes);
    }

    @Override
    public void check(String pid, Map<String, ?> changes) {
        store.check(pid, changes);
    }

    @Override
    public String changeWithSecrets(String pid, Map<String, ?> changes) {
        throw new UnsupportedOperationException("the cluster configuration writes no secret to a file");
    }

    @Override
    public void requireStartable(String name) {}

    @Override
    public void flush() {}
}
