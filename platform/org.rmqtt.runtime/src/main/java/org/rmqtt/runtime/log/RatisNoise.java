package org.rmqtt.runtime.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/**
 * Suppresses the errors that Ratis logs for work that overlaps a graceful stop: a request to a stopping server or to its closed log,
 * and a delayed log line that needs a class of the stopped bundle. A failure that closes the log has its own error.
 */
final class RatisNoise extends Filter<ILoggingEvent> {
    private static final String NOT_READY = "org.apache.ratis.protocol.exceptions.ServerNotReadyException";
    private static final String CLOSED = "org.apache.ratis.util.OpenCloseState$CloseTrace";
    private static final String DELAYED_LOGGER = "org.apache.ratis.util.BatchLogger";

    @Override
    public FilterReply decide(ILoggingEvent event) {
        if (event.getLoggerName().startsWith("org.apache.ratis.")) {
            // each retry to a member that discovery has not found yet; the failure detector reports that node
            if (String.valueOf(event.getFormattedMessage()).contains("The peer's address is not known yet")) {
                return FilterReply.DENY;
            }
            // a request that fails in a future is logged with the exception wrapped
            for (IThrowableProxy thrown = event.getThrowableProxy(); thrown != null; thrown = thrown.getCause()) {
                String type = thrown.getClassName();
                if (type.equals(NOT_READY)
                        || type.equals(CLOSED)
                        || type.equals(ClassNotFoundException.class.getName())
                                && event.getLoggerName().equals(DELAYED_LOGGER)) {
                    return FilterReply.DENY;
                }
            }
        }
        return FilterReply.NEUTRAL;
    }
}
