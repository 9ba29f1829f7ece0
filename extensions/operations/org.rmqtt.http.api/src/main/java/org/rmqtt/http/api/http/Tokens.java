package org.rmqtt.http.api.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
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

    private static final String NONE = hash("");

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

    /**
     * The file.
     *
     * @param main the main token as it was last set through the API or after that by an edit, or null
     * @param replaced what the configuration had when the API set it; any other value there counts
     */
    private record Stored(String main, String replaced, List<Token> tokens) {
        Stored {
            tokens = List.copyOf(tokens);
        }
    }

    private final LongSupplier clock;
    private final MirrorFile<Stored> file;
    /** The tokens in the Raft log, revoked ones included. */
    private List<Token> committed = List.of();

    private volatile Stored stored = new Stored(null, null, List.of());
    private volatile String configured;

    /** The hash of the main token from the API that an edit of the configuration has replaced. */
    private volatile String overridden = "";

    /** Fails if the file is damaged: going on without it might open the API. */
    public Tokens(Path file, String main, LongSupplier clock) {
        this.clock = clock;
        try {
            if (Files.exists(file)) {
                stored = Objects.requireNonNull(Json.GSON.fromJson(Files.readString(file), Stored.class));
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

    private static boolean isSame(String one, String other) {
        return MessageDigest.isEqual(one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
    }

    /** Accepts the main token of the configuration. If the one that the API has replaced returns there, it stays replaced. */
    public void configure(String main) {
        synchronized (this) {
            configured = hash(main);
            if (stored.main == null || configured.equals(stored.replaced) || configured.equals(stored.main)) {
                return;
            }
            overridden = stored.main;
            if (NONE.equals(stored.replaced)) {
                stored = new Stored(null, null, stored.tokens);
            } else if (!configured.equals(NONE)) {
                stored = new Stored(configured, stored.replaced, stored.tokens);
            }
        }
        file.trySave();
    }

    /** Takes one that counts in its place. */
    public void replaceMain(String main) {
        replaceMainHash(hash(main));
    }

    void replaceMainHash(String hash) {
        synchronized (this) {
            stored = new Stored(
                    hash,
                    hash.equals(configured) && stored.replaced != null ? stored.replaced : configured,
                    stored.tokens);
        }
        file.save();
    }

    /** Whether an edit of this node's configuration has replaced the main token of this hash by another one. */
    public boolean hasOverridden(String hash) {
        return overridden.equals(hash) && areRequired() && !main().equals(hash);
    }

    /** The hash of the main token. */
    public String main() {
        Stored now = stored;
        return configured.equals(now.replaced) ? now.main : configured;
    }

    public boolean areRequired() {
        return !main().equals(NONE);
    }

    Optional<Caller> caller(String secret) {
        String hash = hash(secret);
        if (areRequired() && isSame(hash, main())) {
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
        if (name.equals(MAIN) || named().anyMatch(token -> token.name.equals(name))) {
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
        return new Stored(stored.main, stored.replaced, List.copyOf(known.values()));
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
