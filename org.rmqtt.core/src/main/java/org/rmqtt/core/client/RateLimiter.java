package org.rmqtt.core.client;

import java.util.concurrent.TimeUnit;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.session.LoopContext;

/** Holds a connected client for as long as it exceeds the rates of its listener or tenant. Confined to the session's loop. */
final class RateLimiter {
    /** A client that exceeds its rates continues in steps, and not with a timer for each packet. */
    private static final long MIN_PAUSE_NANOS = 10_000_000;

    private final ClientConnection client;
    private final Throttle throttle;

    RateLimiter(ClientConnection client) {
        this.client = client;
        this.throttle = new Throttle(client.client().connection().policy().limits(), now());
    }

    /** Counts bytes that were read from the socket. */
    void onReceived(int bytes) {
        long now = now();
        throttle.read(bytes, now);
        slowDown(now);
    }

    /** Counts a PUBLISH, also towards the rate of the client's tenant. */
    void onPublish(Publish publish) {
        long now = now();
        TenantDecision.Member member = client.membership();
        int rate = member == null ? 0 : member.quota().maxPublishesPerSecond();
        if (rate > 0) {
            throttle.setTenantUntil(client.context()
                    .services()
                    .registry()
                    .usage(member.tenant())
                    .published(rate, now));
        }
        throttle.published(publish.topic().length() + publish.payload().length, now);
        slowDown(now);
    }

    /** For how long the byte rate has at least allowed the client to send; negative while it does not. */
    long unthrottledNanos(long nowNanos) {
        return -throttle.byteWaitNanos(nowNanos);
    }

    private void slowDown(long nowNanos) {
        holdFor(Hold.BYTE_RATE, throttle.byteWaitNanos(nowNanos));
        holdFor(Hold.PUBLISH_RATE, throttle.publishWaitNanos(nowNanos));
    }

    private void holdFor(Hold rate, long nanos) {
        if (nanos > 0 && !client.isHeld(rate)) {
            LoopContext context = client.context();
            context.counters().add(Counter.THROTTLED);
            context.services().throttled().report(client.client(), throttle.reason());
            client.hold(rate);
            context.loop().schedule(() -> client.release(rate), Math.max(nanos, MIN_PAUSE_NANOS), TimeUnit.NANOSECONDS);
        }
    }

    private long now() {
        return client.context().env().nanoTime();
    }
}
