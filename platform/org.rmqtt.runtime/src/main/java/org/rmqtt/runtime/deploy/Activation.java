package org.rmqtt.runtime.deploy;

import java.time.Duration;
import java.util.Arrays;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.rmqtt.runtime.plugin.ComponentProblems;

/** Starts a bundle on a thread of its own, because its activator and components may block. Thread-safe. */
final class Activation {
    private final Thread thread;
    private volatile @Nullable Failure failure;

    private Activation(Bundle bundle, boolean isPersistent) {
        thread = new Thread(() -> run(bundle, isPersistent), "rmqtt-activate-" + bundle.getSymbolicName());
        thread.setDaemon(true);
    }

    /** If {@code isPersistent}, the bundle is also marked as started, even if it fails. */
    static Activation begin(Bundle bundle, boolean isPersistent) {
        Activation activation = new Activation(bundle, isPersistent);
        activation.thread.start();
        return activation;
    }

    private void run(Bundle bundle, boolean isPersistent) {
        try {
            FrameworkCalls.retrying(() -> {
                if (isPersistent) {
                    // while the start level changes, this only sets the mark
                    bundle.start();
                }
                bundle.start(Bundle.START_TRANSIENT);
            });
        } catch (BundleException e) {
            Throwable cause = e.getCause();
            failure = bundle.getState() == Bundle.INSTALLED || cause == null
                    ? new Failure(
                            String.valueOf(e.getMessage()).replaceAll("\\s+", " "),
                            bundle.getState() != Bundle.INSTALLED)
                    : new Failure("the activator failed: " + ComponentProblems.cause(cause.toString()), true);
        } catch (IllegalStateException e) {
            failure = new Failure(String.valueOf(e.getMessage()), false);
        }
    }

    boolean isRunning() {
        return thread.isAlive();
    }

    @Nullable
    Failure failure() {
        return failure;
    }

    /** Returns whether it has finished. */
    boolean await(Duration limit) throws InterruptedException {
        thread.join(limit.toMillis());
        return !thread.isAlive();
    }

    void interrupt() {
        thread.interrupt();
    }

    /** The innermost frame outside the JDK, as " at FRAME"; or empty. */
    String location() {
        return Arrays.stream(thread.getStackTrace())
                .filter(frame -> frame.getModuleName() == null)
                .findFirst()
                .map(frame -> " at " + frame)
                .orElse("");
    }
}
