package org.rmqtt.http.api.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.support.hash.HashKind;

/**
 * Checks passwords, and limits the rate of failures. No limit applies to an account as a whole, because a stranger could use it up: a
 * browser that has signed in before has a limit of its own, and all others are limited by their address. Thread-safe; blocks.
 */
final class Passwords {
    static final int ATTEMPTS_PER_NAME = 10;
    static final int ATTEMPTS_PER_ADDRESS = 60;

    private static final int MIN_CHARS = 8;
    /** bcrypt ignores the rest. */
    private static final int MAX_BYTES = 72;

    private static final int MAX_WAITING = 32;
    /** Matches no password. It makes an unknown name as slow as a known one. */
    private static final String DECOY = "$2y$10$" + ".".repeat(53);

    private final Accounts accounts;
    private final RateLimit byName;
    private final RateLimit byAddress;
    /** Strangers get one core. */
    private final Semaphore hashing = new Semaphore(1, true);
    /** A fast digest of each account's verified password, since basic authentication sends it with every request. */
    private final Map<String, String> verified = new ConcurrentHashMap<>();

    Passwords(Accounts accounts, LongSupplier nanoClock) {
        this.accounts = accounts;
        byName = new RateLimit(ATTEMPTS_PER_NAME, Duration.ofSeconds(30), nanoClock);
        byAddress = new RateLimit(ATTEMPTS_PER_ADDRESS, Duration.ofSeconds(2), nanoClock);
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
        String source = isKnown ? "device " + name : network(address);
        String key = source + " " + Tokens.hash(name);
        if (!byName.tryAcquire(key)) {
            throw tooMany();
        }
        if (!byAddress.tryAcquire(source)) {
            byName.refund(key);
            throw tooMany();
        }
        String hash = account.map(Account::hash).orElse(DECOY);
        String digest = Tokens.hash(hash + password);
        boolean isRight = Secrets.areEqual(digest, verified.getOrDefault(name, ""))
                || (isKnown ? matches(hash, password) : matchesInTurn(hash, password));
        if (!isRight || account.isEmpty()) {
            throw new ApiException(401, "bad user name or password");
        }
        verified.keySet().removeIf(other -> accounts.find(other).isEmpty());
        verified.put(name, digest);
        byName.refund(key);
        byAddress.refund(source);
        return account.get();
    }

    private boolean matchesInTurn(String hash, String password) {
        if (hashing.getQueueLength() >= MAX_WAITING) {
            throw tooMany();
        }
        hashing.acquireUninterruptibly();
        try {
            return matches(hash, password);
        } finally {
            hashing.release();
        }
    }

    private static boolean matches(String hash, String password) {
        byte[] bytes = password.getBytes(UTF_8);
        return bytes.length <= MAX_BYTES && HashKind.BCRYPT.isOf(hash, bytes);
    }

    /** One IPv6 host has a whole /64. The HTTP server writes all eight groups. */
    private static String network(String address) {
        return address.replaceFirst("(:\\p{XDigit}+){4}(%.*|])?$", "");
    }

    private static ApiException tooMany() {
        return new ApiException(429, "too many failed sign-ins; try again in a minute");
    }
}
