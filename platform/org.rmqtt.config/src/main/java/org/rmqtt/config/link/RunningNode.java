package org.rmqtt.config.link;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.ConfigFile;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.config.cluster.ClusterSettings;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.NodeProperties;
import org.rmqtt.config.key.Section;
import org.rmqtt.support.link.LinkStore;

/**
 * The configuration of this node. In a Raft cluster, changes go through the log.
 *
 * @param main the path of {@code rmqtt.toml}
 */
record RunningNode(
        NodeProperties node,
        ClusterSettings cluster,
        @Nullable String main,
        String author,
        GrantBacklogs backlogs) implements LinkStore {
    private static final long TIMEOUT_SECONDS = 60;

    @Override
    public Map<String, Map<String, Object>> properties() {
        return node.properties();
    }

    @Override
    public void requireValid(String plugin, String key, Object value) {
        Section section = node.catalog().of(plugin);
        if (section == null) {
            throw new IllegalArgumentException("the plug-in " + plugin + " is not installed");
        }
        section.convert(key, value);
    }

    @Override
    public Path file(String name) {
        return ConfigFile.beside(main, name);
    }

    private Map<String, Object> values(String plugin) {
        return properties().getOrDefault(KeyCatalog.pid(plugin), Map.of());
    }

    @Override
    public String change(String plugin, UnaryOperator<Map<String, Object>> edit, List<String> warnings)
            throws IOException {
        if (!cluster.requiresLog(ClusterConfig.SETTINGS, plugin + "/")) {
            String place = node.changeWithSecrets(KeyCatalog.pid(plugin), edit.apply(values(plugin)));
            warnIfUnreplicated(warnings);
            return place;
        }
        return applied(await(cluster.update(author, plugin, () -> edit.apply(values(plugin)))), warnings);
    }

    @Override
    public String remove(String plugin, String name, UnaryOperator<Map<String, Object>> edit, List<String> warnings)
            throws IOException {
        if (!cluster.requiresLog(ClusterConfig.SETTINGS, plugin + "/")) {
            String failure = await(cluster.revokeTable(author, plugin, name, edit.apply(values(plugin))))
                    .localFailure();
            if (!failure.isEmpty()) {
                warnings.add(failure);
            }
            warnIfUnreplicated(warnings);
            return "the configuration of this node";
        }
        Map<String, Object> changes = new HashMap<>(edit.apply(values(plugin)));
        changes.keySet().removeIf(key -> !cluster.requiresLog(ClusterConfig.SETTINGS, plugin + "/" + key));
        ClusterConfig.Revoked outcome = await(cluster.revokeTable(author, plugin, name, changes));
        if (outcome.version() > 0) {
            return applied(outcome.version(), warnings);
        }
        if (!outcome.localFailure().isEmpty()) {
            warnings.add("this node: " + outcome.localFailure());
        }
        outcome.peerFailures().forEach((peer, failure) -> {
            if (!failure.isEmpty()) {
                warnings.add("node " + peer + ": " + failure);
            }
        });
        return "the reachable nodes, which commit that when the cluster has a quorum";
    }

    private String applied(long version, List<String> warnings) {
        try {
            await(cluster.whenApplied(version));
        } catch (IOException e) {
            warnings.add("this node has not applied version " + version + " yet: " + e.getMessage());
        }
        return "version " + version + " of the cluster configuration";
    }

    @Override
    public Optional<String> backlog(String plugin, String grant) {
        return backlogs.of(grant);
    }

    private void warnIfUnreplicated(List<String> warnings) {
        if (isClustered()) {
            warnings.add("the cluster does not replicate this configuration now, so only this node was changed");
        }
    }

    @Override
    public boolean isClustered() {
        return properties().getOrDefault(Catalog.PLUGINS_PID, Map.of()).get("default_startups")
                        instanceof String[] names
                && List.of(names).stream().anyMatch(name -> name.startsWith("rmqtt-cluster-"));
    }

    @Override
    public void startPlugin(String plugin) throws IOException {
        Map<String, String> start = Map.of(plugin, "true");
        if (cluster.requiresLog(ClusterConfig.PLUGINS, plugin)) {
            await(cluster.change(author, ClusterConfig.PLUGINS, start).thenCompose(cluster::whenApplied));
        } else {
            await(cluster.changeHere(ClusterConfig.PLUGINS, start));
        }
    }

    private static <T> T await(CompletionStage<T> stage) throws IOException {
        try {
            return stage.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IllegalArgumentException refusal) {
                throw refusal;
            }
            throw new IOException(
                    e.getCause() == null ? e.getMessage() : e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw new IOException("the change has not completed within " + TIMEOUT_SECONDS + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the broker is shutting down", e);
        }
    }
}
