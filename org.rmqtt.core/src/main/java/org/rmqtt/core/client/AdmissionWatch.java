package org.rmqtt.core.client;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.AuthDecision;

/** Detects that the node refuses every client, for a reason that is not the client's fault. Thread-safe. */
public final class AdmissionWatch {
    /** Refusals are an outage when they span this time. A gap of this length ends it, because an unready node gets no clients. */
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Set<ReasonCode> SERVER_FAULTS =
            Set.of(ReasonCode.SERVER_UNAVAILABLE, ReasonCode.SERVER_BUSY, ReasonCode.QUOTA_EXCEEDED);

    static final Refusal STORAGE_NOT_OPEN =
            new Refusal(ReasonCode.SERVER_UNAVAILABLE, "the session storage has not opened yet");

    /** No client can cause these. Any other streak may come from one client that retries while nobody else connects. */
    private static final Set<Refusal> NODE_FAILURES =
            Set.of(STORAGE_NOT_OPEN, Refusal.of((AuthDecision.Deny) AuthDecision.OUTAGE));

    private record Streak(long firstNanos, long lastNanos, Refusal last) {
        boolean hasEnded(long nowNanos) {
            return nowNanos - lastNanos >= WINDOW_NANOS;
        }
    }

    /** An outage, with the reason of the last refusal. */
    public record Outage(String text, boolean isNodeFailure) {}

    private volatile @Nullable Streak streak;

    AdmissionWatch() {}

    void accepted() {
        if (streak != null) {
            synchronized (this) {
                streak = null;
            }
        }
    }

    synchronized void refused(Refusal refusal, long nowNanos) {
        if (SERVER_FAULTS.contains(refusal.reason())) {
            Streak current = streak;
            streak = new Streak(
                    current == null || current.hasEnded(nowNanos) ? nowNanos : current.firstNanos, nowNanos, refusal);
        }
    }

    /** The current outage, if any. */
    public Optional<Outage> outage(long nowNanos) {
        return Optional.ofNullable(streak)
                .filter(current ->
                        !current.hasEnded(nowNanos) && current.lastNanos - current.firstNanos >= WINDOW_NANOS)
                .map(current -> new Outage(
                        "every CONNECT has been refused for 10 s: " + current.last.detail(),
                        NODE_FAILURES.contains(current.last)));
    }
}
