package org.rmqtt.acme;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.rmqtt.api.time.BrokerTime;

/** When to order. It depends only on the shared state, so all nodes agree. */
final class RenewalSchedule {
    private static final int MAX_DOUBLINGS = 7;
    private static final long MIN_AGE_MILLIS = Duration.ofHours(6).toMillis();
    private static final int WINDOW_STEPS = 1000;

    private RenewalSchedule() {}

    /** The period in which the CA suggests to renew a certificate (RFC 9773). */
    record Window(Instant start, Instant end) {}

    /** The result and the times in the state are broker time. The dates of the CA follow the system clock. */
    static Instant nextOrder(AcmeState state, AcmeSettings settings, Optional<Window> suggested) {
        AcmeState.Attempts attempts = state.attemptsFor(settings);
        if (attempts.count() > 0) {
            long backoff = settings.retryInterval().toMillis() << Math.min(attempts.count() - 1, MAX_DOUBLINGS);
            return Instant.ofEpochMilli(
                    Math.max(state.version().attemptMillis() + backoff, attempts.retryAfterMillis()));
        }
        return state.request().equals(settings.request()) ? renewal(state, suggested) : Instant.EPOCH;
    }

    private static Instant renewal(AcmeState state, Optional<Window> suggested) {
        X509Certificate certificate = state.certificate();
        long end = certificate.getNotAfter().toInstant().toEpochMilli();
        long lifetime = end - certificate.getNotBefore().toInstant().toEpochMilli();
        long wanted = suggested.map(window -> pick(window, certificate)).orElse(end - lifetime / 3);
        // a wrong clock or a wrong window must not cause one order after another
        long earliest = state.version().issuedMillis() + Math.min(lifetime / 3, MIN_AGE_MILLIS);
        return Instant.ofEpochMilli(Math.max(earliest, BrokerTime.fromSystem(Math.min(wanted, end - lifetime / 10))));
    }

    /** The serial number is random, and is the same after a restart. */
    private static long pick(Window window, X509Certificate certificate) {
        long step = Duration.between(window.start, window.end).toMillis() / WINDOW_STEPS;
        return window.start.toEpochMilli()
                + step * Math.floorMod(certificate.getSerialNumber().longValue(), WINDOW_STEPS);
    }
}
