package org.rmqtt.http.api.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.rmqtt.support.file.UnsavedChanges;

/**
 * The tokens of the API, as hashes in a file. A named one is only ever added and then revoked, so nodes agree whatever the order in
 * which they learn of it. A revocation applies before it is persisted. Thread-safe; only the methods that persist block.
 */
public final class Tokens {
    public static final String MAIN = "http_bearer_token";

    private static final int MOST = 1000;
    private static final int SECRET_BYTES = 32;
    /** For so long a node that was away learns that a token has been revoked. */
    private static final long REMEMBERED_MILLIS = TimeUnit.DAYS.toMillis(365);

    private static final int MAX_REPLACED = 1000;

    private static final String NONE = hash("");
    /** In the place of a hash: it counts as a token, but no secret matches it. */
    private static final String LOCKED = "0".repeat(NONE.length());

    /** Times are milliseconds since the epoch; 0 is never. */
    public record Token(String hash, String name, Scope scope, long created, long ends, long revoked) {
        public Token {
            Objects.requireNonNull(hash);
            Objects.requireNonNull(name);
            Objects.requireNonNull(scope);
        }
    }

    /** A new token with its secret. */
    public record Issued(Token token, String secret) {}

    /** The hash of the main token in the Raft log, at a version of its scope. */
    public record CommittedMain(long version, String hash) {}

    /**
     * The file.
     *
     * @param main the main token as it was last set through the API, {@link #LOCKED} after a later edit, or null
     * @param replaced what the configuration had when the API set it; any other value there counts
     * @param replacedEarlier the values of the configuration that the API has replaced before that, the oldest first
     * @param standalone whether the node has had {@code main} without a Raft log
     * @param applied the log's main token that this node has applied last, or null
     */
    private record Stored(
            String main,
            String replaced,
            List<String> replacedEarlier,
            boolean standalone,
            CommittedMain applied,
            List<Token> tokens) {
        Stored {
            replacedEarlier = replacedEarlier == null ? List.of() : List.copyOf(replacedEarlier);
            tokens = List.copyOf(tokens);
        }

        Stored withMain(String newMain, String newReplaced) {
            List<String> earlier = new ArrayList<>(replacedEarlier);
            if (replaced != null && !replaced.equals(main) && !replaced.equals(NONE)) {
                earlier.add(replaced);
            }
            earlier.removeIf(hash -> hash.equals(newMain) || hash.equals(newReplaced));
            List<String> latest = earlier.subList(Math.max(0, earlier.size() - MAX_REPLACED), earlier.size());
            return new Stored(newMain, newReplaced, latest, false, applied, tokens);
        }

        Stored withApplied(CommittedMain newApplied) {
            return new Stored(main, replaced, replacedEarlier, false, newApplied, tokens);
        }
    }

    private final LongSupplier clock;
    private final MirrorFile<Stored> file;
    /** The tokens in the Raft log, revoked ones included. */
    private List<Token> committed = List.of();

    private volatile Stored stored = new Stored(null, null, List.of(), false, null, List.of());
    private volatile String configured;

    /** The hash of the last main token that has failed {@link #checkStrength}. */
    private volatile String weak = "";

    /** Fails if the file is damaged: going on without it might revive a replaced token. */
    public Tokens(Path file, String main, LongSupplier clock) {
        this.clock = clock;
        try {
            Optional<String> text = UnsavedChanges.read(file);
            if (text.isPresent()) {
                stored = Objects.requireNonNull(Json.GSON.fromJson(text.get(), Stored.class));
            }
        } catch (IOException | RuntimeException e) {
            throw new IllegalStateException(
                    "failed to read the token file " + file
                            + "; restore it, or delete it to accept only the configured " + MAIN,
                    e);
        }
        this.file = new MirrorFile<>(file, stored, () -> stored, state -> Json.bytes(Json.GSON.toJsonTree(state)));
        configure(main);
    }

    public static String hash(String secret) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    static boolean isSame(String one, String other) {
        return MessageDigest.isEqual(one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Accepts the main token of the configuration. If the one that the API has replaced returns there, it stays replaced. A token from the
     * configuration never outlives its line.
     */
    public void configure(String main) {
        synchronized (this) {
            configured = hash(main);
            if (stored.main == null || configured.equals(stored.replaced) || configured.equals(stored.main)) {
                return;
            }
            if (stored.applied == null) {
                // an earlier release has not recorded whether the token that this edit ends came from the log
                stored = stored.withApplied(new CommittedMain(0, stored.main));
            }
            if (NONE.equals(stored.replaced) || stored.main.equals(stored.replaced)) {
                stored = stored.withMain(null, null);
            } else if (!configured.equals(NONE) && !stored.main.equals(LOCKED)) {
                stored = stored.withMain(LOCKED, stored.replaced);
            }
        }
        file.trySave();
    }

    /** Takes one that counts in its place. */
    public void replaceMain(String main) {
        replaceMainHash(hash(main));
        file.save();
    }

    private synchronized void replaceMainHash(String hash) {
        stored = stored.withMain(
                hash, hash.equals(configured) && stored.replaced != null ? stored.replaced : configured);
    }

    /** Applies the log's main token in memory. If the configuration has it already, it still ends with its line there. */
    synchronized void applyCommittedMain(CommittedMain inLog) {
        if (!inLog.hash.equals(main())) {
            replaceMainHash(inLog.hash);
        }
        stored = stored.withApplied(inLog);
    }

    /** Applies the main token of another node's log in memory, unless this node has applied it or a later one. */
    public synchronized void learnCommittedMain(CommittedMain inLog) {
        if (stored.applied == null || (inLog.version > stored.applied.version && !hasApplied(inLog.hash))) {
            applyCommittedMain(inLog);
        }
    }

    /** Whether the log's main token has been in effect here. Records that, for a file from an earlier release or another log. */
    public synchronized boolean confirmApplied(CommittedMain inLog) {
        if (inLog.hash.equals(main()) || hasApplied(inLog.hash)) {
            stored = stored.withApplied(inLog);
        }
        return hasApplied(inLog.hash);
    }

    private boolean hasApplied(String hash) {
        return stored.applied != null && stored.applied.hash.equals(hash);
    }

    /** Records in memory that the node runs without a Raft log. */
    public synchronized void markStandalone() {
        if (stored.main != null) {
            stored = new Stored(
                    stored.main, stored.replaced, stored.replacedEarlier, true, stored.applied, stored.tokens);
        }
    }

    /** Whether the API has replaced the main token of this hash before the node joined its cluster. */
    public synchronized boolean hasReplacedStandalone(String hash) {
        return stored.standalone && hash.equals(stored.replaced) && !hash.equals(main());
    }

    /**
     * The configured token as a revoked one, if a new main token replaces it. Through the log, it tells a reinstalled node to refuse that
     * value in its file.
     */
    public List<Token> revocationOfConfigured(String newMain) {
        String own = configured;
        long now = Math.max(1, clock.getAsLong());
        return own.equals(NONE) || own.equals(hash(newMain)) || all().stream().anyMatch(token -> token.hash.equals(own))
                ? List.of()
                : List.of(new Token(own, MAIN, Scope.READ, now, 0, now));
    }

    /** Whether no main token works, because a replaced one has returned to the configuration after another edit. */
    public boolean isLocked() {
        return main().equals(LOCKED);
    }

    /** The hash of the main token. */
    public String main() {
        Stored now = stored;
        String own = configured;
        boolean outlastsItsLine = own.equals(NONE) && now.main != null && !now.main.equals(LOCKED);
        if (own.equals(now.replaced) || outlastsItsLine) {
            return now.main;
        }
        boolean isRevoked = !own.equals(now.main)
                && now.tokens.stream().anyMatch(token -> token.revoked != 0 && token.hash.equals(own));
        return isRevoked || now.replacedEarlier.contains(own) ? LOCKED : own;
    }

    /** Whether there is neither a main token nor a named one. */
    public boolean isEmpty() {
        return !hasMain() && named().findAny().isEmpty();
    }

    /** Also true while the main token is refused. */
    public boolean hasMain() {
        return !main().equals(NONE);
    }

    /** Whether a main token passes {@link MainTokenCheck}. One that an earlier release has stored may not. */
    public boolean checkStrength(String secret) {
        boolean isStrong = MainTokenCheck.problem(secret).isEmpty();
        if (!isStrong) {
            weak = hash(secret);
        }
        return isStrong;
    }

    /** Whether the main token is known to be weak, and so admits nobody. */
    public boolean isMainWeak() {
        return hasMain() && main().equals(weak);
    }

    Optional<Caller> caller(String secret) {
        String hash = hash(secret);
        if (hasMain() && isSame(hash, main())) {
            return Optional.of(new Caller(MAIN, Scope.ADMINISTER));
        }
        return named().filter(token -> isSame(hash, token.hash) && (token.ends == 0 || clock.getAsLong() < token.ends))
                .findAny()
                .map(token -> new Caller(token.name, token.scope));
    }

    /** Those that are not revoked. */
    public Stream<Token> named() {
        return all().stream().filter(token -> token.revoked == 0);
    }

    public List<Token> all() {
        return stored.tokens;
    }

    /** Equal on nodes that have the same. */
    public String digest() {
        return hash(Json.GSON.toJson(all()));
    }

    /** Generates a token that lasts so long, or for ever with 0. It is valid once it is added. */
    public Issued issue(String name, Scope scope, long millis) {
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        String secret = "rmqtt_" + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        long now = clock.getAsLong();
        return new Issued(new Token(hash(secret), name, scope, now, millis == 0 ? 0 : now + millis, 0), secret);
    }

    /** Throws an {@link ApiException} with status 409 if the name is taken or the limit is reached. */
    public void requireRoomFor(String name) {
        learn(List.of());
        if (name.equals(MAIN)
                || name.equals(NodeToken.CALLER.name())
                || named().anyMatch(token -> token.name.equals(name))) {
            throw new ApiException(409, "a token named " + name + " already exists");
        }
        if (all().size() >= MOST) {
            throw new ApiException(
                    409, "the limit of " + MOST + " tokens is reached; revoked tokens count until they expire");
        }
    }

    /** Adds a token on a node without a Raft log. It becomes valid only if it can be persisted. */
    public void add(Token token) {
        file.writeAhead(
                () -> {
                    requireRoomFor(token.name);
                    return merged(List.of(token));
                },
                () -> learn(List.of(token)));
    }

    /** The tokens of a name as revoked ones, to be {@linkplain #merge merged}; empty if there is none. */
    public List<Token> revocation(String name) {
        long now = Math.max(1, clock.getAsLong());
        return named().filter(token -> token.name.equals(name))
                .map(token -> new Token(token.hash, name, token.scope, token.created, token.ends, now))
                .toList();
    }

    /** Applies and persists tokens and revocations. They stay in effect if persisting them fails. */
    public void merge(List<Token> others) {
        learn(others);
        file.save();
    }

    /** Applies tokens and revocations in memory, and forgets those that have expired. */
    public synchronized void learn(List<Token> others) {
        Stored next = merged(others);
        if (!next.equals(stored)) {
            stored = next;
        }
    }

    /** Applies the content of the Raft log in memory. */
    public synchronized void learnCommitted(List<Token> inLog) {
        committed = List.copyOf(inLog);
        learn(List.of());
    }

    /** The tokens and revocations that the Raft log lacks. */
    public synchronized List<Token> uncommitted() {
        Map<String, Token> inLog = byHash(committed.stream());
        return all().stream()
                .filter(token -> !inLog.containsKey(token.hash) || inLog.get(token.hash).revoked < token.revoked)
                .toList();
    }

    /** The log's revocations outlive the file's, so they also stop a token from an old copy. A revocation expires only once it is committed. */
    private synchronized Stored merged(List<Token> others) {
        long now = clock.getAsLong();
        Map<String, Token> inLog = byHash(committed.stream());
        Map<String, Token> known = byHash(Stream.of(all(), committed, others).flatMap(List::stream));
        known.values().removeIf(token -> {
            boolean isPending = token.revoked != 0 && inLog.getOrDefault(token.hash, token).revoked == 0;
            return !isPending
                    && (token.ends != 0 && token.ends <= now
                            || token.revoked != 0 && now - token.revoked > REMEMBERED_MILLIS);
        });
        return new Stored(
                stored.main,
                stored.replaced,
                stored.replacedEarlier,
                stored.standalone,
                stored.applied,
                List.copyOf(known.values()));
    }

    private static Map<String, Token> byHash(Stream<Token> tokens) {
        Map<String, Token> known = new TreeMap<>();
        tokens.forEach(token ->
                known.merge(token.hash, token, BinaryOperator.maxBy(Comparator.comparingLong(Token::revoked))));
        return known;
    }

    public MirrorFile<?> file() {
        return file;
    }
}
