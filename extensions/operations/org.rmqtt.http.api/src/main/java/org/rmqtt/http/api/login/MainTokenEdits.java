package org.rmqtt.http.api.login;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.rmqtt.api.config.ScopeLog.Snapshot;
import org.rmqtt.http.api.http.ApiSettings;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.TokenScope;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.http.api.node.ScopeCommitter;
import org.rmqtt.http.api.node.ScopeCommitter.NotCommittedException;
import org.rmqtt.http.api.node.ScopeCommitter.Revision;

/**
 * Commits a main token that has replaced the log's in the files of all nodes. A node with an empty data directory would otherwise get the
 * replaced one from the log. Confined to one thread.
 */
final class MainTokenEdits {
    private static final String QUERY = "tokens.main";

    private final Tokens tokens;
    private final ScopeCommitter committer;
    private final NodeQueries queries;

    /** The hash that all nodes have reported, or an empty string. */
    private CompletableFuture<String> agreed = CompletableFuture.completedFuture("");

    MainTokenEdits(Tokens tokens, ScopeCommitter committer, NodeQueries queries) {
        this.tokens = tokens;
        this.committer = committer;
        this.queries = queries;
        queries.offerAtOnce(QUERY, with -> Json.of("hash", tokens.main()));
    }

    /** Called periodically. It uses the answers to the previous call, and so does not wait for an unreachable node. */
    void reconcile(Snapshot inLog) {
        if (!isOutdated(inLog)) {
            agreed = CompletableFuture.completedFuture("");
            return;
        }
        String own = tokens.main();
        if (own.equals(agreed.getNow(""))) {
            commit(own);
        } else if (agreed.isDone()) {
            agreed = queries.askAll(QUERY, Json.of("plugin", ApiSettings.PLUGIN))
                    .thenApply(answers -> answers.values().stream().allMatch(Json.of("hash", own)::equals) ? own : "")
                    .exceptionally(failure -> "")
                    .toCompletableFuture();
        }
    }

    private boolean isOutdated(Snapshot inLog) {
        String committed = inLog.values().get(Tokens.MAIN);
        return committed != null && tokens.hasOverridden(committed);
    }

    private void commit(String hash) {
        Revision revision = new Revision("(node " + queries.self() + ")", Map.of(Tokens.MAIN, hash));
        try {
            committer.commit(TokenScope.NAME, ScopeCommitter.WITHDRAWAL_TIMEOUT, snapshot -> Optional.of(revision)
                    .filter(any -> isOutdated(snapshot)));
        } catch (NotCommittedException e) {
            // the next call tries again
        }
    }
}
