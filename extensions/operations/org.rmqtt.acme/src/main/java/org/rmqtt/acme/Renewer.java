package org.rmqtt.acme;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.rmqtt.acme.PeerExchange.Role;
import org.rmqtt.api.time.BrokerTime;
import org.shredzone.acme4j.exception.AcmeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Orders a certificate when one is due and it is this node's turn. Confined to the plug-in's thread. */
final class Renewer {
    /** A node without a majority waits this long, because another node may have the certificate. */
    static final Duration MINORITY_WAIT = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(Renewer.class);
    private static final Duration ADVICE_INTERVAL = Duration.ofHours(6);
    private static final Duration MIN_ADVICE_INTERVAL = Duration.ofMinutes(1);
    private static final int MAX_ERROR_CHARS = 500;

    private final long nodeId;
    private final StateStore store;
    private final PeerExchange peers;
    private final Authority authority;
    private final BooleanSupplier isClustered;
    private final InstantSource clock;

    private Instant minorityWaitEnd = Instant.MAX;
    private String advisedPem = "";
    private Optional<RenewalSchedule.Window> window = Optional.empty();
    private Instant nextAdvice = Instant.MIN;
    private Instant lastRun = Instant.MIN;

    // guarded by this
    private AcmeState.Version seenVersion = AcmeState.EMPTY.version();
    private long seenMillis;

    Renewer(
            long nodeId,
            StateStore store,
            PeerExchange peers,
            Authority authority,
            BooleanSupplier isClustered,
            InstantSource clock) {
        this.nodeId = nodeId;
        this.store = store;
        this.peers = peers;
        this.authority = authority;
        this.isClustered = isClustered;
        this.clock = clock;
    }

    /** Takes over a later state from the other nodes, and then orders if necessary. */
    void run(AcmeSettings settings, boolean canOrder) throws IOException, InterruptedException {
        Instant now = clock.instant();
        if (now.isBefore(lastRun)) {
            // the node has adopted the earlier time of its cluster
            minorityWaitEnd = Instant.MAX;
            nextAdvice = Instant.MIN;
        }
        lastRun = now;
        peers.announce(settings, canOrder ? Role.CANDIDATE : Role.UNAVAILABLE);
        PeerExchange.Round round = peers.pull();
        AcmeState state = store.get();
        if (!round.elects(nodeId, state.attemptsFor(settings).count()) || !isDue(settings, state)) {
            minorityWaitEnd = Instant.MAX;
        } else if (round.hasMajority()
                || !isClustered.getAsBoolean()
                || clock.instant().isAfter(minorityWaitEnd)) {
            minorityWaitEnd = Instant.MAX;
            peers.announce(settings, Role.ORDERING);
            try {
                order(settings, state);
            } finally {
                peers.announce(settings, Role.CANDIDATE);
            }
        } else if (minorityWaitEnd.equals(Instant.MAX)) {
            minorityWaitEnd = clock.instant().plus(MINORITY_WAIT);
            LOG.info(
                    "Waiting until {} for a majority of nodes with the same ACME settings before ordering a certificate",
                    BrokerTime.toInstant(minorityWaitEnd.toEpochMilli()));
        }
    }

    /** A stored time that lies in the future counts as the moment at which this node first saw it. Any thread. */
    synchronized AcmeState clamped(AcmeState state) {
        seenMillis = state.version().equals(seenVersion) ? Math.min(seenMillis, clock.millis()) : clock.millis();
        seenVersion = state.version();
        return state.clampedTo(seenMillis);
    }

    private boolean isDue(AcmeSettings settings, AcmeState state) {
        if (!state.pem().equals(advisedPem)) {
            advisedPem = state.pem();
            window = Optional.empty();
            nextAdvice = Instant.MIN;
        }
        if (state.request().equals(settings.request()) && clock.instant().isAfter(nextAdvice)) {
            fetchAdvice(settings, state);
        }
        Instant due = RenewalSchedule.nextOrder(clamped(state), settings, window);
        return !clock.instant().isBefore(due);
    }

    private void fetchAdvice(AcmeSettings settings, AcmeState state) {
        Instant now = clock.instant();
        nextAdvice = now.plus(ADVICE_INTERVAL);
        try {
            Authority.Advice advice = authority.advice(settings, state);
            window = advice.window();
            advice.retryAfter()
                    .map(time -> Instant.ofEpochMilli(BrokerTime.fromSystem(time.toEpochMilli())))
                    .filter(nextAdvice::isAfter)
                    .ifPresent(time -> nextAdvice = time.plus(MIN_ADVICE_INTERVAL));
            if (nextAdvice.isBefore(now)) {
                nextAdvice = now.plus(MIN_ADVICE_INTERVAL);
            }
        } catch (AcmeException | IOException | RuntimeException e) {
            LOG.warn("Failed to fetch renewal information from {}: {}", settings.directory(), describe(e));
        }
    }

    private void order(AcmeSettings settings, AcmeState before) throws IOException, InterruptedException {
        AcmeState state = before.withAttempt(settings, clock.millis());
        store.merge(state);
        store.persist();
        // the other nodes need the account key to answer the challenge
        peers.push();
        LOG.info("Ordering a certificate for {}", settings.request());
        try {
            store.merge(state.withCertificate(authority.order(settings, state), clock.millis()));
        } catch (AcmeException | GeneralSecurityException | IOException | RuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            long retryAfter = e instanceof Authority.RetryLaterException later
                    ? BrokerTime.fromSystem(later.retryAfter.toEpochMilli())
                    : 0;
            store.merge(state.withFailure(describe(e), retryAfter, clock.millis()));
            failure(settings, clamped(store.get())).ifPresent(text -> LOG.error("{}", text));
        }
        store.persist();
        peers.push();
    }

    /** Describes the latest order of any node, if it has failed. */
    static Optional<String> failure(AcmeSettings settings, AcmeState state) {
        return Optional.of(state.attemptsFor(settings).error())
                .filter(error -> !error.isEmpty())
                .map(error -> "Failed to obtain a certificate for " + settings.request() + ": " + error
                        + "; the previous certificate stays active, and the next attempt is at "
                        + BrokerTime.toInstant(RenewalSchedule.nextOrder(state, settings, Optional.empty())
                                .toEpochMilli()));
    }

    /** acme4j reports any I/O error as "Network error", with the reason as its cause. */
    private static String describe(Exception failure) {
        String text = failure instanceof AcmeException ? String.valueOf(failure.getMessage()) : failure.toString();
        if (failure.getCause() != null) {
            text += ": " + failure.getCause();
        }
        return text.substring(0, Math.min(text.length(), MAX_ERROR_CHARS)).replaceAll("\\p{Cntrl}", " ");
    }
}
