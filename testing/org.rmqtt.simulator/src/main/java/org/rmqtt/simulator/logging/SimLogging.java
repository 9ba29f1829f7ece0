package org.rmqtt.simulator.logging;

import java.util.function.Supplier;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/** The SLF4J provider of the simulator. Each thread that runs a simulation has a sink of its own. */
public final class SimLogging implements SLF4JServiceProvider {
    private static final ThreadLocal<Sink> SINK = ThreadLocal.withInitial(() -> (level, template, text, cause) -> {});

    private final IMarkerFactory markers = new BasicMarkerFactory();
    private final MDCAdapter mdc = new NOPMDCAdapter();

    /** Receives log lines. */
    @FunctionalInterface
    public interface Sink {
        /** One line; {@code cause} may be null. */
        void log(Level level, String template, Supplier<String> text, Throwable cause);
    }

    /** Creates the provider; SLF4J does that. */
    public SimLogging() {}

    /** Sends this thread's log lines to a sink. */
    public static void use(Sink sink) {
        SINK.set(sink);
    }

    private static final class SinkLogger extends LegacyAbstractLogger {
        private static final long serialVersionUID = 1;

        @Override
        protected void handleNormalizedLoggingCall(
                Level level, Marker marker, String template, Object[] arguments, Throwable cause) {
            SINK.get().log(level, template, () -> MessageFormatter.basicArrayFormat(template, arguments), cause);
        }

        @Override
        protected String getFullyQualifiedCallerName() {
            return null;
        }

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return true;
        }

        @Override
        public boolean isInfoEnabled() {
            return true;
        }

        @Override
        public boolean isWarnEnabled() {
            return true;
        }

        @Override
        public boolean isErrorEnabled() {
            return true;
        }
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return name -> new SinkLogger();
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return markers;
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return mdc;
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0.99";
    }

    @Override
    public void initialize() {
        // there is nothing to set up
    }
}
