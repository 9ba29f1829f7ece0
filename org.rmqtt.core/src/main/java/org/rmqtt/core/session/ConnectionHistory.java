package org.rmqtt.core.session;

import org.jetbrains.annotations.Nullable;

/**
 * What a session remembers of its connections: when and how the last one began and ended, and which ones have discarded their wills.
 * Confined to the session's loop unless stated.
 */
public final class ConnectionHistory {
    /**
     * How the last connection ended.
     *
     * @param expirySeconds the session expiry interval
     * @param sendWill whether its will is pending
     */
    public record Leaving(long expirySeconds, boolean sendWill) {}

    // unsigned seconds since 1970, which take half the memory of milliseconds
    private final int createdSeconds;
    private int connectedSeconds;
    private int disconnectedSeconds;

    private char keepAliveSeconds;
    private boolean cleanStart;
    private boolean sessionPresent;
    private @Nullable String disconnectedReason;
    private volatile @Nullable Leaving leaving;

    /** Null unless a connection has taken the session over while a will was pending. */
    private @Nullable DiscardedWills discardedWills;

    /** Null unless the last connection had a will. */
    private @Nullable WillAuthorization willAuthorization;

    ConnectionHistory(long nowMillis) {
        createdSeconds = seconds(nowMillis);
    }

    void connected(boolean isCleanStart, boolean isSessionPresent, int keepAlive, long nowMillis) {
        cleanStart = isCleanStart;
        sessionPresent = isSessionPresent;
        keepAliveSeconds = (char) keepAlive;
        connectedSeconds = seconds(nowMillis);
    }

    void disconnected(String reason, long nowMillis) {
        disconnectedSeconds = seconds(nowMillis);
        disconnectedReason = reason;
    }

    /** Records how the last connection ended; null while there is one. */
    public void setLeaving(@Nullable Leaving newLeaving) {
        leaving = newLeaving;
    }

    /** How the last connection ended, or null; any thread. */
    public @Nullable Leaving leaving() {
        return leaving;
    }

    /** Sets who decides on the will of a new connection; null if it has none. */
    public void setWillAuthorization(@Nullable WillAuthorization authorization) {
        willAuthorization = authorization;
    }

    @Nullable
    WillAuthorization willAuthorization() {
        return willAuthorization;
    }

    /** A connection takes the session over; {@code hasPendingWills} if the shared state still has wills of earlier ones. */
    void takenOver(long oldEpoch, long newEpoch, boolean hasPendingWills) {
        if (!hasPendingWills) {
            discardedWills = null;
        } else if (newEpoch != oldEpoch && hasDiscardedWill(oldEpoch, oldEpoch)) {
            discardedWills = discardedWills == null ? new DiscardedWills() : discardedWills;
            discardedWills.add(oldEpoch);
        }
    }

    /** Whether the connection of an epoch is known to have ended without a will. */
    boolean hasDiscardedWill(long epoch, long currentEpoch) {
        if (epoch != currentEpoch) {
            return discardedWills != null && discardedWills.contains(epoch);
        }
        Leaving last = leaving;
        return last != null && !last.sendWill();
    }

    long createdMillis() {
        return millis(createdSeconds);
    }

    long connectedMillis() {
        return millis(connectedSeconds);
    }

    long disconnectedMillis() {
        return millis(disconnectedSeconds);
    }

    @Nullable
    String disconnectedReason() {
        return disconnectedReason;
    }

    int keepAliveSeconds() {
        return keepAliveSeconds;
    }

    boolean cleanStart() {
        return cleanStart;
    }

    boolean sessionPresent() {
        return sessionPresent;
    }

    private static int seconds(long millis) {
        return (int) (millis / 1000);
    }

    private static long millis(int seconds) {
        return Integer.toUnsignedLong(seconds) * 1000;
    }
}
