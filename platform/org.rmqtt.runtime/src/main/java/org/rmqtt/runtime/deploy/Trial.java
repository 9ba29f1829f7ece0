package org.rmqtt.runtime.deploy;

import java.time.Duration;
import java.util.Set;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.rmqtt.support.jar.BundleFile;

/** The time from an update until the new version has proved to work, or is rolled back. Confined to the deployer's thread. */
final class Trial {
    /** Who has asked for the update. */
    enum Origin {
        /** The plug-in directory at startup, when services and configurations are still arriving. */
        STARTUP,
        /** The plug-in directory. */
        DIRECTORY,
        /** The shell or the web console, whose users refresh the importers themselves. */
        OPERATOR
    }

    /** The state of the new version. */
    enum Phase {
        /** The bundle is not meant to run. The trial continues when it is started. */
        STOPPED,
        /** The bundle is meant to run, and nobody is starting it. */
        IDLE,
        /** The entries of the bundle cannot be copied. That is normal for a moment, while the framework completes an update. */
        UNREADABLE,
        ACTIVATING,
        /** A bundle that depends on this one has a trial of its own, which comes first. */
        BLOCKED,
        /** A component lacks a service or its configuration. */
        UNSATISFIED,
        COMPONENT_FAILED,
        /** The bundle does not resolve or start. */
        BUNDLE_FAILED,
        RUNNING
    }

    /** What was true before the update. Dependents are the other bundles that were running and import from this one. */
    record Baseline(Set<Bundle> dependents, boolean hadProblems, Set<String> securityServices) {
        static final Baseline UNKNOWN = new Baseline(Set.of(), false, Set.of());
    }

    /** Learns the result. */
    interface Listener {
        /** The new version works. */
        void succeeded(BundleFile jar);

        /** The new version is not installed, and the previous one is. */
        void rejected(Failure failure);

        /** There will be no result for now: the bundle is stopped, has no version to return to, or was changed again. */
        default void undecided(@Nullable Failure failure) {}
    }

    /** Configurations arrive asynchronously, so a component can fail just after its bundle has started. */
    private static final Duration PROBATION = Duration.ofSeconds(1);

    /** Shorter than the time for which requests wait for a security plug-in that is updated. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private static final Duration STARTUP_GRACE = Duration.ofSeconds(30);

    final Origin origin;
    final Listener listener;
    final Duration startTimeout;

    Baseline baseline;

    private @Nullable Phase phase;
    private long phaseNanos;

    Trial(Origin origin, Baseline baseline, Listener listener, Duration startTimeout) {
        this.origin = origin;
        this.baseline = baseline;
        this.listener = listener;
        this.startTimeout = startTimeout;
    }

    /** Records the phase that was observed; returns whether it has lasted long enough to act on. */
    boolean observe(Phase now, long nanos) {
        if (now != phase) {
            phase = now;
            phaseNanos = nanos;
        }
        return nanos - phaseNanos >= patience(now).toNanos();
    }

    private Duration patience(Phase now) {
        return switch (now) {
            case STOPPED, BLOCKED, BUNDLE_FAILED -> Duration.ZERO;
            case IDLE, UNREADABLE, RUNNING -> PROBATION;
            case ACTIVATING -> startTimeout;
            case UNSATISFIED -> origin == Origin.STARTUP ? STARTUP_GRACE : GRACE;
            case COMPONENT_FAILED -> origin == Origin.STARTUP ? GRACE : Duration.ZERO;
        };
    }
}
