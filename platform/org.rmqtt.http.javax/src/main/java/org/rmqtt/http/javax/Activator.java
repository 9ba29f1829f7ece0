package org.rmqtt.http.javax;

import org.jetbrains.annotations.Nullable;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** Runs the {@link WhiteboardTracker} while the bundle is active. */
public final class Activator implements BundleActivator {
    private @Nullable WhiteboardTracker tracker;

    /** For the framework. */
    public Activator() {}

    @Override
    public void start(BundleContext context) {
        tracker = new WhiteboardTracker(context);
        tracker.start();
    }

    @Override
    public void stop(BundleContext context) {
        if (tracker != null) {
            tracker.stop();
        }
    }
}
