package org.rmqtt.core.delivery;

import java.util.concurrent.atomic.AtomicInteger;

/** A message whose delivery takes each of its loops more than one round. Its publisher waits until all have finished. Thread-safe. */
final class LargeFanOut {
    private final Match match;
    private final AtomicInteger pendingLoops;

    LargeFanOut(Match match, int loops) {
        this.match = match;
        this.pendingLoops = new AtomicInteger(loops);
    }

    Match match() {
        return match;
    }

    void loopFinished() {
        pendingLoops.decrementAndGet();
    }

    boolean isPending() {
        return pendingLoops.get() > 0;
    }
}
