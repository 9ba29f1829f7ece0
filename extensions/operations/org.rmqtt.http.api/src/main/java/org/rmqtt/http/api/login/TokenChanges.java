package org.rmqtt.http.api.login;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.rmqtt.api.config.ScopeLog.Snapshot;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Caller;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.TokenScope;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.http.Tokens.Token;
import org.rmqtt.http.api.node.NodeAnswers;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.http.api.node.ScopeCommitter;
import org.rmqtt.http.api.node.ScopeCommitter.NotCommittedException;
import org.rmqtt.http.api.node.ScopeCommitter.Revision;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and revokes named tokens. In a Raft cluster a token is created only through the log. Without a quorum, a revocation applies on
 * the reachable nodes, and any of them commits it later. Thread-safe; blocks.
 */
public final class TokenChanges {
    private static final Logger LOG = LoggerFactory.getLogger(TokenChanges.class);
    private static final String PUSH = "tokens";
    private static final String LOCKED = "The configured http_bearer_token is refused, because it was replaced through"
            + " the API. Set a new one in rmqtt-http-api.toml";
    private static final String WEAK = "http_bearer_token admits nobody, because it is shorter than 16 characters or a"
            + " placeholder. Set a new one in rmqtt-http-api.toml, or through the API with the token in admin-token";

    private final Tokens tokens;
    private final ScopeCommitter committer;
    private final NodeQueries queries;
    private final MainTokenSync mainToken;
    private volatile boolean isWaitingForQuorum;

    /** Why the main token is refused, or an empty string. */
    private volatile String refusal = "";

    /** The executor writes the file. */
    public TokenChanges(Tokens tokens, ScopeCommitter committer, NodeQueries queries, Executor executor) {
        this.tokens = tokens;
        this.committer = committer;
        this.queries = queries;
        mainToken = new MainTokenSync(tokens, committer, queries);
        queries.offer(PUSH, with -> {
            tokens.learn(List.of(Json.GSON.fromJson(with.get("tokens"), Token[].class)));
            return CompletableFuture.runAsync(tokens.file()::save, executor).thenApply(saved -> Json.of());
        });
        refresh();
    }

    /** Applies what this node has received of the log. Does not block. */
    public void refresh() {
        committer.read(TokenScope.NAME).ifPresent(this::learn);
    }

    /** Fetches a main token that this node's log has missed, without waiting for it; to be called periodically. */
    public void pull() {
        mainToken.pull();
    }

    public CompletionStage<NodeAnswers> create(Caller caller, Token token) {
        if (!committer.usesLog()) {
            tokens.add(token);
            return push();
        }
        try {
            committer.commit(TokenScope.NAME, ScopeCommitter.GRANT_TIMEOUT, snapshot -> {
                if (learn(snapshot).stream().anyMatch(other -> other.hash().equals(token.hash()))) {
                    return Optional.empty();
                }
                caller.recheck().run();
                tokens.requireRoomFor(token.name());
                return revision(ScopeCommitter.author(caller), List.of(token));
            });
        } catch (NotCommittedException e) {
            throw new ApiException(503, "creating a token needs a quorum: " + e.getMessage());
        }
        return push();
    }

    public CompletionStage<NodeAnswers> revoke(Caller caller, String name) {
        if (!committer.usesLog()) {
            return revokeHere(name);
        }
        // an outdated node learns of the token only from the log
        AtomicBoolean isKnown = new AtomicBoolean(!tokens.revocation(name).isEmpty());
        try {
            committer.commit(TokenScope.NAME, ScopeCommitter.WITHDRAWAL_TIMEOUT, snapshot -> {
                learn(snapshot);
                List<Token> revoked = tokens.revocation(name);
                isKnown.compareAndSet(false, !revoked.isEmpty());
                return revision(ScopeCommitter.author(caller), revoked);
            });
        } catch (NotCommittedException e) {
            if (!isKnown.get()) {
                throw ScopeCommitter.unknownWithoutQuorum("token " + name, String.valueOf(e.getMessage()));
            }
            String error =
                    "not committed yet: " + e.getMessage() + ". The revocation is in effect on the reachable nodes";
            tokens.learn(tokens.revocation(name));
            return push().thenApply(nodes -> nodes.withError(queries.self(), error));
        }
        return pushRevocation(name, isKnown.get());
    }

    private CompletionStage<NodeAnswers> revokeHere(String name) {
        List<Token> revoked = tokens.revocation(name);
        tokens.learn(revoked);
        return pushRevocation(name, !revoked.isEmpty());
    }

    private CompletionStage<NodeAnswers> pushRevocation(String name, boolean isKnown) {
        if (!isKnown) {
            throw ApiException.missing("unknown token " + name);
        }
        return push();
    }

    private CompletionStage<NodeAnswers> push() {
        return queries.gather(PUSH, Json.of("tokens", tokens.all()));
    }

    private List<Token> learn(Snapshot snapshot) {
        List<Token> inLog = TokenScope.named(snapshot.values());
        tokens.learnCommitted(inLog);
        return inLog;
    }

    private static Optional<Revision> revision(String author, List<Token> changed) {
        return changed.isEmpty() ? Optional.empty() : Optional.of(new Revision(author, TokenScope.of(changed)));
    }

    /** Applies the log, commits what it lacks, and repeats a failed write of the file; to be called periodically. */
    public void reconcile() {
        String previous = refusal;
        refusal = tokens.isLocked() ? LOCKED : tokens.isMainWeak() ? WEAK : "";
        if (!refusal.isEmpty() && !refusal.equals(previous)) {
            LOG.warn("{}", refusal);
        }
        if (!committer.usesLog()) {
            tokens.markStandalone();
        }
        boolean isWaiting = false;
        Optional<Snapshot> inLog = committer.read(TokenScope.NAME);
        inLog.ifPresent(this::learn);
        inLog.ifPresent(mainToken::reconcile);
        if (inLog.isPresent() && !tokens.uncommitted().isEmpty()) {
            try {
                committer.commit(TokenScope.NAME, ScopeCommitter.WITHDRAWAL_TIMEOUT, snapshot -> {
                    learn(snapshot);
                    return revision("(node " + queries.self() + ")", tokens.uncommitted());
                });
            } catch (NotCommittedException e) {
                isWaiting = tokens.uncommitted().stream().anyMatch(token -> token.revoked() != 0);
            }
        }
        isWaitingForQuorum = isWaiting;
        tokens.file().trySave();
    }

    /** The alarms about changes that are not committed or not persisted, and about a refused main token. */
    public List<Condition> conditions() {
        List<Condition> conditions = new ArrayList<>();
        String reason = refusal;
        if (!reason.isEmpty()) {
            conditions.add(new Condition(AlarmKind.CONFIGURATION, Tokens.MAIN, reason));
        }
        if (isWaitingForQuorum) {
            conditions.add(new Condition(
                    AlarmKind.CONFIGURATION,
                    "uncommitted tokens",
                    "Token revocations are waiting for a quorum, and unreachable nodes may not know them"));
        }
        tokens.file()
                .failure()
                .ifPresent(failure -> conditions.add(new Condition(
                        AlarmKind.CONFIGURATION, "token file", "Token changes are not persisted: " + failure)));
        return conditions;
    }
}
