package org.rmqtt.core.client;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.overload.FairSlots;
import org.rmqtt.api.overload.PendingResult;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.api.throttle.ThrottleReporter;

/**
 * The place of one CONNECT in its listener's queue, and then in an authenticator's. If the client leaves, queued work is dropped. Work
 * that has started is finished, because a client that has only closed its output still reads. Confined to the connection's loop.
 */
final class HandshakeSlot implements AuthenticationChain.Caller {
    private final Connection connection;
    private final ClientInfo client;
    private final ThrottleReporter throttled;
    private FairSlots.@Nullable Request request;
    private @Nullable PendingResult<?> authentication;

    HandshakeSlot(Connection connection, ClientInfo client, ThrottleReporter throttled) {
        this.connection = connection;
        this.client = client;
        this.throttled = throttled;
    }

    /** Runs one of the callbacks, now or later, unless the client leaves first. */
    void acquire(long bytes, Runnable onGranted, Runnable onQueueFull) {
        request = connection
                .handshakeSlots()
                .map(slots -> slots.request(
                        client.source(),
                        granted -> connection.loop().execute(onGranted),
                        () -> connection.loop().execute(onQueueFull)))
                .orElse(null);
        if (request == null || request.acquire(bytes)) {
            onGranted.run();
        } else if (connection.isAbandoned()) {
            abandon();
        } else if (request.waitsForOwnUser()) {
            reportUser();
        }
    }

    @Override
    public void awaits(PendingResult<?> result) {
        authentication = result;
        if (connection.isAbandoned()) {
            abandon();
        } else if (result.isThrottled()) {
            reportUser();
        }
    }

    private void reportUser() {
        throttled.report(null, client.username(), client.address(), ThrottleReason.HANDSHAKES);
    }

    @Override
    public void onDropped() {
        connection.close(null);
    }

    /** The client has left. */
    void abandon() {
        if (request != null && request.abandon()) {
            onDropped();
        }
        if (authentication != null) {
            PendingResult.abandon(authentication);
        }
    }

    void onAuthenticated() {
        authentication = null;
        if (request != null) {
            request.succeeded();
        }
    }

    /** The client goes last from now on. */
    void onBadCredentials() {
        throttled.report(client.clientId(), client.username(), client.address(), ThrottleReason.FAILED_AUTHENTICATION);
        if (request != null) {
            request.failed();
        }
    }

    /** Idempotent. */
    void release() {
        if (request != null) {
            request.release();
        }
    }
}
