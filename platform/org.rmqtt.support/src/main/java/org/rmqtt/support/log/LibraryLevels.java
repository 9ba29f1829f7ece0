package org.rmqtt.support.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;

/** The log levels of the libraries, which would otherwise report every step. */
public final class LibraryLevels {
    private LibraryLevels() {}

    /** Sets them. */
    public static void apply(LoggerContext logback) {
        logback.getLogger("org.eclipse.jetty").setLevel(Level.WARN);
        logback.getLogger("org.apache.ratis").setLevel(Level.ERROR);
        logback.getLogger("io.grpc").setLevel(Level.WARN);
        logback.getLogger("io.netty").setLevel(Level.WARN);
        logback.getLogger("org.apache.felix").setLevel(Level.WARN);
        // says at every start that it waits for its configuration
        logback.getLogger("org.apache.felix.http").setLevel(Level.ERROR);
        logback.getLogger("osgi").setLevel(Level.WARN);
    }
}
