package org.rmqtt.auth.file;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.rmqtt.api.overload.ClientSource;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.PasswordDigest;
import org.rmqtt.api.security.support.SlowChecks;

/**
 * Verifies fast hashes at once, and slow ones off the event loops. For those, it remembers each user's right password and last wrong
 * one in memory, so that a retry costs no hash, even if the client had left before the first result. Thread-safe.
 */
final class PasswordVerifier {
    private final SlowChecks checks;
    private final Map<PasswordFile.User, PasswordDigest> right = new ConcurrentHashMap<>();
    private final Map<PasswordFile.User, PasswordDigest> wrong = new ConcurrentHashMap<>();
    private final LongAdder hashes = new LongAdder();

    PasswordVerifier(SlowChecks checks) {
        this.checks = checks;
    }

    CompletionStage<AuthDecision> verify(
            ClientSource client, PasswordFile.User user, byte[] password, AuthDecision ifRight) {
        if (user.kind().isFast()) {
            hashes.increment();
            return CompletableFuture.completedFuture(
                    user.kind().isOf(user.hash(), password) ? ifRight : AuthDecision.BAD_CREDENTIALS);
        }
        PasswordDigest digest = PasswordDigest.of(password);
        if (has(right, user, digest)) {
            return CompletableFuture.completedFuture(ifRight);
        }
        if (has(wrong, user, digest)) {
            return CompletableFuture.completedFuture(AuthDecision.BAD_CREDENTIALS);
        }
        return checks.run(
                client,
                password.length,
                () -> matches(user, password, digest) ? ifRight : AuthDecision.BAD_CREDENTIALS);
    }

    private boolean matches(PasswordFile.User user, byte[] password, PasswordDigest digest) {
        // another connection may have had the same password while this one was queued
        if (has(right, user, digest)) {
            return true;
        }
        if (has(wrong, user, digest)) {
            return false;
        }
        hashes.increment();
        boolean isRight = user.kind().isOf(user.hash(), password);
        (isRight ? right : wrong).put(user, digest);
        return isRight;
    }

    private static boolean has(
            Map<PasswordFile.User, PasswordDigest> known, PasswordFile.User user, PasswordDigest digest) {
        return known.getOrDefault(user, PasswordDigest.NONE).isSame(digest);
    }

    /** Forgets all other users. */
    void retain(Collection<PasswordFile.User> users) {
        Set<PasswordFile.User> current = new HashSet<>(users);
        right.keySet().retainAll(current);
        wrong.keySet().retainAll(current);
    }

    /** How many hashes have been computed. */
    long hashes() {
        return hashes.sum();
    }
}
