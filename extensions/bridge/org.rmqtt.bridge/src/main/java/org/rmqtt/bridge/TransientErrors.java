package org.rmqtt.bridge;

import org.rmqtt.api.retry.FailurePolicy.Attempts;

/**
 * Decides for how long an ambiguous error is retried with the same messages, which preserves their order and the batch size. Only an error that persists
 * starts the search for a bad message. Confined to the thread of the bridge.
 */
final class TransientErrors {
    private static final int MIN_RETRIES = 4;
    private static final int MAX_RETRIES = 16;

    /** An error that has passed by itself is remembered for this many accepted messages. */
    private static final int MEMORY = 1000;

    /** While that error also has bad messages as its cause, one of this many attempts of a message gets retries. */
    private static final int ATTEMPTS_PER_CHECK = 4;

    /** More consecutive failures than this are an outage, in which the retries of a later message would reorder it. */
    private static final int MAX_PASSING_FAILURES = 8;

    /** Even then, one of this many gets retries, in case a bad message uses up a rate limit. Odd, because probes alternate. */
    private static final int FAILURES_PER_CHECK = 15;

    private int maxRetries = MIN_RETRIES;
    private int retries;
    private String persistentError = "";
    private String lastError = "";
    private String passingError = "";
    private int acceptedSincePassing;
    private int consecutiveFailures;

    /** Records an error of {@code count} messages, given the first one. Returns whether it has outlasted its retries, now or before. */
    boolean persists(String error, Attempts message, int count) {
        lastError = error;
        if (mayPass(error, message, count) && ++retries <= maxRetries) {
            return false;
        }
        persistentError = error;
        retries = 0;
        consecutiveFailures += count == 1 ? 1 : 0;
        return true;
    }

    private boolean mayPass(String error, Attempts message, int count) {
        return !error.equals(persistentError)
                || (consecutiveFailures + 1) % FAILURES_PER_CHECK == 0
                || (error.equals(passingError)
                        && count == 1
                        && (consecutiveFailures < MAX_PASSING_FAILURES || message.isBlamed())
                        && message.failures() % ATTEMPTS_PER_CHECK == 0);
    }

    /** The next attempt has other messages, so its success does not show that the error has passed. */
    void endRetries() {
        retries = 0;
    }

    /** The server has accepted a message, which had been a suspect for {@code earlierError} unless that is empty. */
    void accepted(String earlierError) {
        boolean wasSuspect = !earlierError.isEmpty();
        if (retries > 0 || wasSuspect) {
            passingError = retries > 0 ? lastError : earlierError;
            acceptedSincePassing = 0;
        } else if (++acceptedSincePassing == MEMORY) {
            passingError = "";
        }
        if (wasSuspect && earlierError.equals(persistentError)) {
            // the search began too early: a rate limit may have a longer period
            persistentError = "";
            maxRetries = Math.min(MAX_RETRIES, 2 * maxRetries);
        }
        persistentError = retries > 0 ? "" : persistentError;
        retries = 0;
        consecutiveFailures = 0;
    }

    /** The search has found a bad message. */
    void suspectConfirmed() {
        maxRetries = MIN_RETRIES;
    }
}
