package org.rmqtt.launcher;

import java.util.Objects;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards warnings and errors of {@code java.util.logging}, which gRPC uses, to the SLF4J logger of the same name. Each is one
 * line; its stack trace follows at level debug. {@link LogSetup} names this class. Thread-safe.
 */
public final class Slf4jHandler extends Handler {
    /** A handler for level WARNING and above. */
    public Slf4jHandler() {
        setLevel(Level.WARNING);
        setFormatter(new SimpleFormatter());
    }

    @Override
    public void publish(LogRecord record) {
        if (!isLoggable(record)) {
            return;
        }
        Logger logger = LoggerFactory.getLogger(Objects.requireNonNullElse(record.getLoggerName(), "jul"));
        Throwable thrown = record.getThrown();
        String message = getFormatter().formatMessage(record) + (thrown == null ? "" : ": " + thrown);
        if (record.getLevel().intValue() >= Level.SEVERE.intValue()) {
            logger.error("{}", message);
        } else {
            logger.warn("{}", message);
        }
        if (thrown != null) {
            logger.debug("Stack trace of: {}", message, thrown);
        }
    }

    @Override
    public void flush() {
        // nothing is buffered
    }

    @Override
    public void close() {
        // nothing is held
    }
}
