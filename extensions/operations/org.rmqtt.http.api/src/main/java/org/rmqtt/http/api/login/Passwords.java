package org.rmqtt.http.api.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.support.hash.HashKind;
import org.rmqtt.support.login.LimitExceededException;
import org.rmqtt.support.login.SignInLimit;

/**
 * Checks passwords, and limits the rate of failures. No limit applies to an account as a whole, because a stranger could use it up: a
 * browser that has signed in before has a limit of its own, and all others are limited by their address. Thread-safe; blocks.
 */
final class Passwords {
    private static final int MIN_CHARS = 8;
    /** bcrypt ignores the rest. */
    private static final int MAX_BYTES = 72;

    private static final int MAX_WAITING = 32;
    /** Matches no password. It makes an unknown name as slow as a known one. */
    private static final String DECOY = "$2y$10$" + ".".repeat(53);

    private final Accounts accounts;
    private final SignInLimit limit;
    /** Strangers get one core. */
    private final Semaphore hashing = new Semaphore(1, true);
    /** A fast digest of each account's verified password, since basic authentication sends it with every request. */
    private final Map<String, String> verified = new ConcurrentHashMap<>();

    /** The outcomes of an attempt that do not count as a failure. */
    private enum Outcome {
        CORRECT,
        NOT_CHECKED
    }

    Passwords(Accounts accounts, LongSupplier nanoClock) {
        this.accounts = accounts;
        limit = new SignInLimit(nanoClock);
    }

    static String hash(String password) {
        if (password.length() < MIN_CHARS || password.getBytes(UTF_8).length > MAX_BYTES) {
            throw ApiException.bad(
                    "a password must have at least " + MIN_CHARS + " characters and at most " + MAX_BYTES + " bytes");
        }
        return HashKind.hash(password);
    }

    /** The value of {@link Cookies#DEVICE} for a browser that has signed in. */
    static String device(Account account) {
        return account.derive("device");
    }

    /**
     * The account that has this name and password.
     *
     * @param device the browser's {@link Cookies#DEVICE}, or an empty string
     * @throws ApiException with status 401 if there is none, and 429 beyond a limit
     */
    Account verify(String name, String password, String address, String device) {
        Optional<Account> account = accounts.find(name);
        boolean isKnown =
                account.filter(found -> Secrets.areEqual(device(found), device)).isPresent();
        String source = isKnown ? "device " + name : SignInLimit.network(address);
        String hash = account.map(Account::hash).orElse(DECOY);
        Optional<Outcome> outcome;
        try {
            outcome = limit.attempt(source, name, () -> check(name, hash, password, isKnown));
        } catch (LimitExceededException e) {
            throw new ApiException(429, "too many failed sign-ins; try again in a minute");
        }
        if (outcome.equals(Optional.of(Outcome.NOT_CHECKED))) {
            throw new ApiException(429, "too many sign-ins are in flight; try again in a minute");
        } else if (outcome.isEmpty() || account.isEmpty()) {
            throw new ApiException(401, "bad user name or password");
        }
        return account.get();
    }

    /** Empty if the password is wrong. */
    private Optional<Outcome> check(String name, String hash, String password, boolean isKnown) {
        if (isKnown || isVerified(name, hash, password)) {
            return compare(name, hash, password);
        } else if (hashing.getQueueLength() >= MAX_WAITING) {
            // a guess that was compared with the digest must count, or a full queue would allow any number of them
            return verified.containsKey(name) ? Optional.empty() : Optional.of(Outcome.NOT_CHECKED);
        }
        hashing.acquireUninterruptibly();
        try {
            return compare(name, hash, password);
        } finally {
            hashing.release();
        }
    }

    private Optional<Outcome> compare(String name, String hash, String password) {
        if (!isVerified(name, hash, password) && !matches(hash, password)) {
            return Optional.empty();
        }
        verified.keySet().removeIf(other -> accounts.find(other).isEmpty());
        verified.put(name, Tokens.hash(hash + password));
        return Optional.of(Outcome.CORRECT);
    }

    private boolean isVerified(String name, String hash, String password) {
        return Secrets.areEqual(Tokens.hash(hash + password), verified.getOrDefault(name, ""));
    }

    private static boolean matches(String hash, String password) {
        byte[] bytes = password.getBytes(UTF_8);
        return bytes.length <= MAX_BYTES && HashKind.BCRYPT.isOf(hash, bytes);
    }
}
