package org.rmqtt.core.cluster;

import java.time.Duration;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.core.env.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that this node was out of touch with the others. When it hears of what has happened meanwhile, the first it learns
 * may be who has got its clients' sessions elsewhere, and the last that it was given up itself: what it routed in between
 * would overtake what it has sent before. So its publishers are not read from the first on until it has come to the last.
 */
final class Isolation {
    private static final Logger LOG = LoggerFactory.getLogger(Isolation.class);

    /** The applier waits at most so long for the loops to stop reading. */
    private static final long HOLD_MILLIS = 5000;

    private final Environment env;
    private final MemberState state;
    private final PublisherHold publishers;
    private volatile boolean suspected;
    private volatile long lastBeatNanos;

    Isolation(Environment env, MemberState state, PublisherHold publishers) {
        this.env = env;
        this.state = state;
        this.publishers = publishers;
        this.lastBeatNanos = env.nanoTime();
    }

    /**
     * Looks whether this node is in touch; the cluster's thread, now and then.
     *
     * @return whether the node itself stood still since the last call
     */
    boolean beat(boolean hearsMajority) {
        boolean stoodStill = stoodStill();
        lastBeatNanos = env.nanoTime();
        suspected |= stoodStill || !hearsMajority;
        return stoodStill;
    }

    /** This node is in touch. */
    void begin() {
        lastBeatNanos = env.nanoTime();
        suspected = false;
    }

    private boolean stoodStill() {
        return env.nanoTime() - lastBeatNanos > limit().toNanos() / 2;
    }

    private Duration limit() {
        return state.settings().nodeDownTimeout();
    }

    /** Commands are about to be applied; the applier, without a lock. */
    void check() {
        CommandLog log = state.log();
        if (state.member() != null && log != null && (suspected || stoodStill())) {
            suspected = false;
            lastBeatNanos = env.nanoTime();
            LOG.info("This node was paused or isolated; reading from clients is suspended until it has caught up");
            PublisherHold.Hold hold = publishers.begin(limit());
            env.await(hold.inEffect(), HOLD_MILLIS);
            log.barrier().whenComplete((reached, failure) -> publishers.end(hold.number()));
        }
    }

    /** A session loop was paused: suspends reading until this node has caught up. False if it is in no cluster. Any thread. */
    boolean catchUp() {
        CommandLog log = state.log();
        if (!state.isInCluster() || log == null) {
            return false;
        }
        publishers
                .beginUnlessHeld(limit())
                .ifPresent(hold -> log.barrier().whenComplete((reached, failure) -> publishers.end(hold.number())));
        return true;
    }
}
