package org.rmqtt.runtime.plugin;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.rmqtt.api.plugin.Readiness;

/** The activator of all test bundles. They share this class with the test, whose {@link Script} is a service. */
public final class ScriptedPlugin implements BundleActivator {
    enum Point {
        START,
        /** The work on the plug-in's own thread, after which it is ready. */
        LOAD,
        /** The method {@code Readiness.ready}. */
        REPORT,
        STOP
    }

    enum Behavior {
        SOUND,
        /** Returns before the deadline. */
        SLOW,
        /** Returns only when it is interrupted. */
        HANGING,
        /** Ignores interrupts. */
        STUCK,
        THROWING;

        boolean missesDeadline() {
            return this == HANGING || this == STUCK;
        }

        boolean succeeds() {
            return this == SOUND || this == SLOW;
        }
    }

    /** How one version of one bundle behaves at one point. */
    record Script(
            String bundle,
            int version,
            Point point,
            Behavior behavior,
            CompletableFuture<Void> reached,
            CompletableFuture<Void> released) {
        private void play() {
            reached.complete(null);
            try {
                switch (behavior) {
                    case SOUND -> {}
                    case SLOW, HANGING -> released.get();
                    case STUCK -> released.join();
                    case THROWING -> throw new IllegalStateException("a bug");
                }
            } catch (InterruptedException | ExecutionException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }
    }

    private static Runnable at(Point point, BundleContext context) {
        Script script = Services.with(context, Script.class, null, each -> each);
        Bundle bundle = context.getBundle();
        boolean applies = script != null
                && script.point() == point
                && script.bundle().equals(bundle.getSymbolicName())
                && script.version() == bundle.getVersion().getMajor();
        return applies ? script::play : () -> {};
    }

    @Override
    public void start(BundleContext context) {
        at(Point.START, context).run();
        String name = context.getBundle().getSymbolicName();
        Runnable report = at(Point.REPORT, context);
        CompletableFuture<Void> loaded =
                CompletableFuture.runAsync(at(Point.LOAD, context), task -> new Thread(task).start());
        Readiness readiness = new Readiness() {
            @Override
            public String plugin() {
                return name;
            }

            @Override
            public CompletionStage<Void> ready() {
                report.run();
                return loaded;
            }
        };
        context.registerService(Readiness.class, readiness, null);
    }

    @Override
    public void stop(BundleContext context) {
        at(Point.STOP, context).run();
    }
}
