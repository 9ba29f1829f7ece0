package org.rmqtt.core.client;

import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.rmqtt.api.mqtt.ReasonCode;

/** Limits of the whole node that a CONNECT meets; may be changed at any time by any thread. */
public final class ConnectLimits {
    private static final int MAX_WILL_BYTES = 128 * 1024;

    private static final Refusal SHUTTING_DOWN =
            new Refusal(ReasonCode.SERVER_SHUTTING_DOWN, "the broker is shutting down");
    private static final Refusal WITHDRAWN =
            new Refusal(ReasonCode.SERVER_UNAVAILABLE, "this node has withdrawn from its cluster");

    private volatile BooleanSupplier isWithdrawn = () -> false;
    private volatile int maxSessions;
    private volatile boolean hasSharedSubscriptions = true;
    private volatile int maxWillBytes = MAX_WILL_BYTES;
    private volatile boolean shuttingDown;
    private volatile Predicate<String> hasSession = clientId -> false;

    /** RMQTT's {@code mqtt.max_sessions}; 0 for no limit. */
    public void setMaxSessions(int newMax) {
        maxSessions = newMax;
    }

    /** The most bytes that a will may have in the log. */
    public void setMaxWillBytes(int newMax) {
        maxWillBytes = newMax;
    }

    /** From now on every CONNECT is refused with Server shutting down. */
    public void shutDown() {
        shuttingDown = true;
    }

    /** Undoes {@link #shutDown}. */
    public void reopen() {
        shuttingDown = false;
    }

    /** Sets who knows whether the node has withdrawn from its cluster. */
    public void findWithdrawalWith(BooleanSupplier newIsWithdrawn) {
        isWithdrawn = newIsWithdrawn;
    }

    /** Why the node admits no client at all, or null. */
    Refusal closure() {
        if (shuttingDown) {
            return SHUTTING_DOWN;
        }
        return isWithdrawn.getAsBoolean() ? WITHDRAWN : null;
    }

    /** Sets who knows whether a client has a session on any node. */
    public void findSessionsWith(Predicate<String> newHasSession) {
        hasSession = newHasSession;
    }

    boolean hasSession(String clientId) {
        return hasSession.test(clientId);
    }

    int maxWillBytes() {
        return maxWillBytes;
    }

    int maxSessions() {
        return maxSessions;
    }

    /** Whether {@link #shutDown} is in effect. */
    public boolean isShuttingDown() {
        return shuttingDown;
    }

    /** Sets whether clients may begin shared subscriptions; those that they have go on. */
    public void setSharedSubscriptions(boolean has) {
        hasSharedSubscriptions = has;
    }

    boolean hasSharedSubscriptions() {
        return hasSharedSubscriptions;
    }
}
