package org.rmqtt.http.api.node;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.ScopeLog;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.ApiSettings;
import org.rmqtt.http.api.http.Caller;
import org.rmqtt.http.api.http.Failures;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.TokenScope;
import org.rmqtt.http.api.http.Tokens;

/**
 * Changes the configuration of all nodes. A change goes through the Raft log if it can, so that it also reaches nodes that are down.
 * Otherwise it is sent to each node that answers. Any thread.
 */
public final class ClusterChanges {
    private static final String APPLIED = "config.applied";
    private static final String LOAD = "plugin.load";
    private static final String UNLOAD = "plugin.unload";
    private static final String PERSIST = "persist";
    private static final String ANONYMOUS = "(API)";
    private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(4);

    private final NodeQueries queries;
    private final Supplier<ClusterConfig> config;
    private final ScopeLog log;
    private final PluginActions plugins;
    private final Executor executor;
    private final BridgeEditBarrier barrier;

    /** The supplier gives null while there is no cluster configuration; the executor is for what blocks. */
    public ClusterChanges(
            NodeQueries queries,
            Supplier<ClusterConfig> config,
            ScopeLog log,
            PluginActions plugins,
            List<Readiness> readiness,
            Executor executor) {
        this.log = log;
        this.queries = queries;
        this.config = config;
        this.plugins = plugins;
        this.executor = executor;
        barrier = new BridgeEditBarrier(queries, config, readiness);
        queries.offer(
                APPLIED,
                with -> config().whenApplied(with.get("version").getAsLong()).thenApply(done -> Json.of()));
        queries.offer(LOAD, with -> runHere(LOAD, with));
        queries.offer(UNLOAD, with -> runHere(UNLOAD, with));
    }

    /** Starts or stops a plug-in on this node. Only a change that is meant for all nodes survives a restart. */
    private CompletionStage<JsonElement> runHere(String what, JsonObject with) {
        String plugin = with.get("plugin").getAsString();
        return plugins.run(what, with)
                .thenCompose(result -> with.has(PERSIST) && plugins.view(plugin).state() != PluginView.State.BUILT_IN
                        ? config().changeHere(
                                        ClusterConfig.PLUGINS,
                                        Collections.singletonMap(plugin, what.equals(LOAD) ? "true" : null))
                                .thenApply(done -> result)
                        : CompletableFuture.completedFuture(result));
    }

    private ClusterConfig config() {
        return AccessActions.running(config.get(), "org.rmqtt.config");
    }

    /** For edits that do not go through this class. */
    public BridgeEditBarrier barrier() {
        return barrier;
    }

    /** Waits until a plug-in's committed settings are in effect on each reachable node. */
    public CompletionStage<Reply> whenApplied(String plugin) {
        long version = history().stream()
                .mapToLong(SettingsLog.Revision::version)
                .max()
                .orElse(0);
        return barrier.await(report(CompletableFuture.completedFuture(version)), plugin, version > 0);
    }

    /** Whether a key can be changed through the log. */
    public boolean isShared(String scope, String key) {
        ClusterConfig now = config.get();
        return now != null && now.isShared(scope, key);
    }

    /** Whether a change that grants access must be {@linkplain #commit committed}, even if this node cannot do that now. */
    public boolean requiresLog(String scope, String key) {
        ClusterConfig now = config.get();
        return now != null && now.requiresLog(scope, key);
    }

    /** Catches up with the quorum, and completes if the caller is still authorized then. Without a log, it completes at once. */
    public CompletionStage<Void> authorize(Caller caller) {
        if (!log.isAvailable()) {
            return CompletableFuture.completedFuture(null);
        }
        return log.catchUp(QUORUM_TIMEOUT)
                .thenAcceptAsync(
                        isCurrent -> {
                            if (!isCurrent) {
                                throw new ApiException(503, "the change needs a quorum, which this node cannot reach");
                            }
                            caller.recheck().run();
                        },
                        executor);
    }

    /** Removes a key that grants access. Without a quorum, the reply has {@code pending} instead of a version. */
    public CompletionStage<Reply> revoke(Caller caller, String scope, String key) {
        return reportRevoked(config().revoke(author(caller), scope, key));
    }

    /** The same for a change that only takes access away from a named table of a plug-in. */
    public CompletionStage<Reply> revokeTable(Caller caller, String plugin, String name, JsonObject values) {
        CompletionStage<Reply> edit =
                reportRevoked(CompletableFuture.supplyAsync(() -> plugins.changes(plugin, values), executor)
                        .thenCompose(changes -> config().revokeTable(author(caller), plugin, name, changes)));
        return barrier.await(edit, plugin, true);
    }

    /** This node's part of such a change, if it is made {@linkplain #onEachNode on each node}. */
    public CompletionStage<JsonElement> revokeTableHere(String plugin, String name, JsonObject values) {
        return CompletableFuture.supplyAsync(() -> plugins.changes(plugin, values), executor)
                .thenCompose(changes -> config().revokeTable(ANONYMOUS, plugin, name, changes))
                .thenApply(outcome ->
                        outcome.localFailure().isEmpty() ? Json.of() : EachNode.unpersisted(outcome.localFailure()));
    }

    private CompletionStage<Reply> reportRevoked(CompletionStage<ClusterConfig.Revoked> revoked) {
        return revoked.handle((outcome, failure) -> failure == null && outcome.version() == 0
                        ? CompletableFuture.completedFuture(pending(outcome))
                        : report(revoked.thenApply(ClusterConfig.Revoked::version)))
                .thenCompose(reply -> reply);
    }

    private Reply pending(ClusterConfig.Revoked outcome) {
        Map<Long, String> failures = new TreeMap<>(outcome.peerFailures());
        failures.put(queries.self(), outcome.localFailure());
        JsonArray nodes = new JsonArray();
        failures.forEach((node, failure) -> nodes.add(
                failure.isEmpty() ? Json.of("node_id", node, "result", "ok") : NodeAnswers.trouble(node, failure)));
        return Reply.json(Json.of("pending", true, "nodes", nodes));
    }

    /** Asks each node to make a change by itself. */
    public CompletionStage<Reply> onEachNode(String what, JsonObject with) {
        return new EachNode(queries).change(queries.nodes(), node -> queries.ask(node, what, with));
    }

    /** Commits shared keys of a scope; a null value removes its key. */
    public CompletionStage<Reply> commit(Caller caller, String scope, Map<String, String> values) {
        return report(authorize(caller).thenCompose(authorized -> config().change(author(caller), scope, values)));
    }

    /** The same, but fails with the given exception if one of the keys is set. */
    public CompletionStage<Reply> create(
            Caller caller, String scope, Map<String, String> values, Supplier<ApiException> exists) {
        return report(authorize(caller)
                .thenCompose(authorized -> config().create(author(caller), scope, values))
                .thenApply(version -> {
                    if (version == 0) {
                        throw exists.get();
                    }
                    return version;
                }));
    }

    /** Whether the log may have a key: it does, or this node cannot reach the quorum to find out. */
    public CompletionStage<Boolean> mayBeCommitted(String scope, String key) {
        return log.catchUp(ScopeCommitter.WITHDRAWAL_TIMEOUT)
                .thenApplyAsync(
                        isCurrent -> !isCurrent || log.read(scope).values().containsKey(key), executor);
    }

    /** Changes settings of a plug-in. If one of them is node-local, none goes through the log: they may depend on each other. */
    public CompletionStage<Reply> configure(Caller caller, String plugin, JsonObject values) {
        if (!isShared(ClusterConfig.SETTINGS, plugin + "/")
                || !values.keySet().stream().allMatch(key -> isShared(ClusterConfig.SETTINGS, plugin + "/" + key))) {
            return barrier.await(onEachNode("plugin.set", Json.of("plugin", plugin, "config", values)), plugin, false);
        }
        CompletionStage<Reply> edit =
                report(CompletableFuture.supplyAsync(() -> plugins.changes(plugin, values), executor)
                        .thenCompose(changes -> authorize(caller).thenApply(authorized -> changes))
                        .thenCompose(changes -> {
                            Object token = plugin.equals(ApiSettings.PLUGIN) ? changes.remove(Tokens.MAIN) : null;
                            CompletionStage<Long> settings = changes.isEmpty()
                                    ? CompletableFuture.completedFuture(0L)
                                    : config().configure(author(caller), plugin, changes);
                            return token == null
                                    ? settings
                                    : settings.thenCompose(version -> config().change(
                                                    author(caller),
                                                    TokenScope.NAME,
                                                    plugins.mainTokenChange(token.toString())));
                        }));
        return barrier.await(edit, plugin, true);
    }

    /** Starts or stops a plug-in. */
    public CompletionStage<Reply> run(Caller caller, String plugin, boolean isToRun) {
        return barrier.await(startOrStop(caller, plugin, isToRun), plugin, false);
    }

    private CompletionStage<Reply> startOrStop(Caller caller, String plugin, boolean isToRun) {
        if (!isToRun) {
            PluginActions.requireStoppable(plugin);
        }
        if (!isShared(ClusterConfig.PLUGINS, plugin) || plugins.view(plugin).state() == PluginView.State.BUILT_IN) {
            return onEachNode(isToRun ? LOAD : UNLOAD, Json.of("plugin", plugin, PERSIST, true));
        }
        return commit(caller, ClusterConfig.PLUGINS, Collections.singletonMap(plugin, isToRun ? "true" : null));
    }

    public CompletionStage<Reply> rollBack(Caller caller, long version) {
        SettingsLog.Revision revision = history().stream()
                .filter(each -> each.version() == version)
                .findFirst()
                .orElseThrow(() -> ApiException.missing("version " + version + " is not in the history"));
        CompletionStage<Reply> edit =
                report(authorize(caller).thenCompose(authorized -> config().rollBack(author(caller), version)), 409);
        for (String plugin : editedPlugins(revision)) {
            edit = barrier.await(edit, plugin, true);
        }
        return edit;
    }

    private static List<String> editedPlugins(SettingsLog.Revision revision) {
        return revision.changes().stream()
                .map(change -> change.key().split("/", 3))
                .filter(parts -> parts.length > 1
                        && List.of(ClusterConfig.SETTINGS, ClusterConfig.PLUGINS)
                                .contains(parts[0]))
                .map(parts -> parts[1])
                .distinct()
                .toList();
    }

    /** The latest revisions, the newest first. */
    public List<SettingsLog.Revision> history() {
        return config().history();
    }

    private static String author(Caller caller) {
        return caller.name().isEmpty() ? ANONYMOUS : caller.name();
    }

    private CompletionStage<Reply> report(CompletionStage<Long> commit) {
        return report(commit, 400);
    }

    /** Says of each node whether it has applied a version. One that has not applies it later, so that is no failure. */
    private CompletionStage<Reply> report(CompletionStage<Long> commit, int statusIfInvalid) {
        return commit.exceptionally(failure -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    throw cause instanceof ApiException known
                            ? known
                            : new ApiException(
                                    cause instanceof IllegalArgumentException
                                            ? statusIfInvalid
                                            : Failures.status(cause),
                                    Failures.reason(cause));
                })
                .thenComposeAsync(
                        version -> queries.askAll(APPLIED, Json.of("version", version))
                                .thenApply(answers -> {
                                    JsonArray nodes = new JsonArray();
                                    answers.forEach((node, answer) -> nodes.add(
                                            answer instanceof JsonElement
                                                    ? Json.of("node_id", node, "result", "ok")
                                                    : NodeAnswers.trouble(node, answer)));
                                    return Reply.json(
                                            version == 0
                                                    ? Json.of("nodes", nodes)
                                                    : Json.of("version", version, "nodes", nodes));
                                }),
                        executor);
    }
}
