package org.rmqtt.http.api.login;

import com.google.gson.JsonObject;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.rmqtt.api.config.ScopeLog.Snapshot;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.TokenScope;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.http.Tokens.CommittedMain;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.http.api.node.ScopeCommitter;
import org.rmqtt.http.api.node.ScopeCommitter.NotCommittedException;
import org.rmqtt.http.api.node.ScopeCommitter.Revision;

/**
 * Keeps a replaced main token from working on any node. It commits a main token that was set outside the Raft log, and relays the committed
 * one to a node that cannot write its log. Thread-safe, but only one thread may reconcile.
 */
final class MainTokenSync {
    private static final String QUERY = "tokens.main";
    private static final String HASH = "hash";
    private static final String VERSION = "version";

    private final Tokens tokens;
    private final ScopeCommitter committer;
    private final NodeQueries queries;
    private final Set<Long> inFlight = ConcurrentHashMap.newKeySet();

    /** The hash that all nodes have reported, or an empty string. */
    private CompletableFuture<String> agreed = CompletableFuture.completedFuture("");

    /** The hash of a token that another node accepts, although this one has replaced it before it joined; or an empty string. */
    private volatile String revived = "";

    MainTokenSync(Tokens tokens, ScopeCommitter committer, NodeQueries queries) {
        this.tokens = tokens;
        this.committer = committer;
        this.queries = queries;
        queries.offerAtOnce(QUERY, with -> report());
    }

    /** This node's main token, with the log's version if it is the committed one. */
    private JsonObject report() {
        String own = tokens.main();
        return committer
                .read(TokenScope.NAME)
                .filter(inLog -> own.equals(inLog.values().get(Tokens.MAIN)))
                .map(inLog -> Json.of(HASH, own, VERSION, inLog.version()))
                .orElseGet(() -> Json.of(HASH, own));
    }

    /** Asks the other nodes for their main tokens, without waiting. A node that fails to answer is asked again by the next call. */
    void pull() {
        if (!committer.usesLog()) {
            return;
        }
        for (long node : queries.nodes()) {
            if (node != queries.self() && inFlight.add(node)) {
                CompletableFuture<Void> unused = queries.ask(node, QUERY)
                        .toCompletableFuture()
                        .thenAccept(answer -> learn(answer.getAsJsonObject()))
                        .whenComplete((done, failure) -> inFlight.remove(node));
            }
        }
    }

    private void learn(JsonObject report) {
        String hash = report.get(HASH).getAsString();
        long ownVersion = committer.read(TokenScope.NAME).map(Snapshot::version).orElse(0L);
        if (report.has(VERSION) && report.get(VERSION).getAsLong() > ownVersion) {
            tokens.learnCommittedMain(new CommittedMain(report.get(VERSION).getAsLong(), hash));
        } else if (tokens.hasReplacedStandalone(hash)) {
            revived = hash;
        }
    }

    /** Called periodically. It uses the answers to the previous call, and so does not wait for an unreachable node. */
    void reconcile(Snapshot inLog) {
        String committed = inLog.values().get(Tokens.MAIN);
        if (committed != null && tokens.isLocked()) {
            // after the loss of the token file, the cluster configuration takes the refused token for an edit by hand
            tokens.learnCommittedMain(new CommittedMain(inLog.version(), committed));
        }
        String own = tokens.main();
        if (lacksReplacement(inLog)) {
            commit(own, this::lacksReplacement);
        } else if (!isOutdated(inLog)) {
            agreed = CompletableFuture.completedFuture("");
        } else if (own.equals(agreed.getNow(""))) {
            commit(own, this::isOutdated);
        } else if (agreed.isDone()) {
            agreed = queries.askAll(QUERY)
                    .thenApply(answers -> answers.values().stream().allMatch(Json.of(HASH, own)::equals) ? own : "")
                    .exceptionally(failure -> "")
                    .toCompletableFuture();
        }
    }

    /** Whether the cluster has grown from this node's files. One that has a token of its own keeps it. */
    private boolean lacksReplacement(Snapshot inLog) {
        return !inLog.values().containsKey(Tokens.MAIN) && tokens.hasReplacedStandalone(revived);
    }

    /** Whether this node has replaced the log's main token. A node with an empty data directory would still get that one. */
    private boolean isOutdated(Snapshot inLog) {
        String committed = inLog.values().get(Tokens.MAIN);
        return committed != null
                && tokens.confirmApplied(new CommittedMain(inLog.version(), committed))
                && tokens.hasMain()
                && !tokens.main().equals(committed);
    }

    private void commit(String hash, Predicate<Snapshot> isNeeded) {
        Revision revision = new Revision("(node " + queries.self() + ")", Map.of(Tokens.MAIN, hash));
        try {
            committer.commit(
                    TokenScope.NAME,
                    ScopeCommitter.WITHDRAWAL_TIMEOUT,
                    snapshot ->
                            Optional.of(revision).filter(any -> hash.equals(tokens.main()) && isNeeded.test(snapshot)));
        } catch (NotCommittedException e) {
            // the next call tries again
        }
    }
}
