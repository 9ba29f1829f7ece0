package org.rmqtt.transport.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionStats;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection that has received no QUIC packet for {@code idle_timeout} or its Keep Alive timeout, whichever is longer. QUIC's own
 * idle timeout cannot do that: it is fixed before CONNECT, and Netty cannot send PING frames. Confined to the loop of the socket.
 */
final class IdleTimer {
    private static final int CHECKS_PER_TIMEOUT = 10;

    private final long intervalNanos;
    private volatile long keepAliveTimeoutNanos;
    private long packets;
    private long silentChecks;

    IdleTimer(Duration timeout) {
        intervalNanos = timeout.toNanos() / CHECKS_PER_TIMEOUT;
    }

    /** Any thread. */
    void keepAliveTimeout(Duration timeout) {
        keepAliveTimeoutNanos = timeout.toNanos();
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    void watch(QuicChannel channel) {
        Runnable check = () -> {
            // on the channel's loop, the future is complete
            QuicConnectionStats stats = channel.collectStats().getNow();
            if (hasExpired(stats == null ? packets : stats.recv())) {
                channel.close();
            }
        };
        Future<?> checks =
                channel.eventLoop().scheduleWithFixedDelay(check, intervalNanos, intervalNanos, TimeUnit.NANOSECONDS);
        channel.closeFuture().addListener(closed -> checks.cancel(false));
    }

    /** One check. It counts checks and not time, so that a pause of the broker closes no connection. */
    boolean hasExpired(long receivedPackets) {
        silentChecks = receivedPackets == packets ? silentChecks + 1 : 0;
        packets = receivedPackets;
        return silentChecks >= CHECKS_PER_TIMEOUT && silentChecks * intervalNanos >= keepAliveTimeoutNanos;
    }
}
