package org.rmqtt.core.session;

import java.util.concurrent.TimeUnit;
import org.rmqtt.api.connection.SessionLoop;

/** RMQTT's {@code mqueue_rate_limit}: so many messages per period, all at once if need be. Confined to one loop. */
final class TokenBucket {
    private final int burst;
    private final long periodNanos;
    private double tokens;
    private long lastNanos;
    private boolean refilling;

    TokenBucket(int burst, long periodNanos, long nowNanos) {
        this.burst = burst;
        this.periodNanos = periodNanos;
        this.tokens = burst;
        this.lastNanos = nowNanos;
    }

    /** Takes a token; if there is none, something runs on the loop once there is. */
    boolean take(SessionLoop loop, long nowNanos, Runnable whenRefilled) {
        tokens = Math.min(burst, tokens + (double) (nowNanos - lastNanos) * burst / periodNanos);
        lastNanos = nowNanos;
        if (tokens >= 1) {
            tokens--;
            return true;
        }
        if (!refilling) {
            refilling = true;
            long waitMillis = Math.max(1, (long) Math.ceil((1 - tokens) * periodNanos / burst / 1_000_000));
            loop.schedule(
                    () -> {
                        refilling = false;
                        whenRefilled.run();
                    },
                    waitMillis,
                    TimeUnit.MILLISECONDS);
        }
        return false;
    }
}
