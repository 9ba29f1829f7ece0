package org.rmqtt.http.javax;

import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;

/** Opens the {@link ServletTracker} only while no Jakarta whiteboard is registered, so that no servlet is served twice. */
final class WhiteboardTracker extends ServiceTracker<Object, Boolean> {
    /** A name, because only a container with such a whiteboard has the class. */
    private static final String JAKARTA_WHITEBOARD = "org.osgi.service.servlet.runtime.HttpServiceRuntime";

    private final ServletTracker servlets;

    /** One for each Jakarta whiteboard, and one while this tracker is stopped. */
    private int suspensions = 1;

    WhiteboardTracker(BundleContext context) {
        super(context, JAKARTA_WHITEBOARD, null);
        servlets = new ServletTracker(context);
    }

    void start() {
        open(true);
        resume();
    }

    void stop() {
        suspend();
        close();
    }

    @Override
    public Boolean addingService(ServiceReference<Object> whiteboard) {
        suspend();
        return true;
    }

    @Override
    public void removedService(ServiceReference<Object> whiteboard, Boolean tracked) {
        resume();
    }

    private synchronized void suspend() {
        if (suspensions++ == 0) {
            servlets.close();
        }
    }

    private synchronized void resume() {
        if (--suspensions == 0) {
            servlets.open();
        }
    }
}
