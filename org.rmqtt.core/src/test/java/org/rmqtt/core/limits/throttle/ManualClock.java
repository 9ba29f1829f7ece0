package org.rmqtt.core.limits.throttle;

import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.test.support.Seeds;

/** An environment whose clocks only the test advances. */
final class ManualClock extends SeededEnvironment {
    long millis;

    ManualClock() {
        super(Seeds.first());
    }

    @Override
    public long nanoTime() {
        return millis * 1_000_000;
    }

    @Override
    public long currentTimeMillis() {
        return millis;
    }
}
