package org.rmqtt.runtime.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/** Leaves out the error with which Ratis meets each request that comes while its server ends: an orderly end is none. */
final class RatisNoise extends Filter<ILoggingEvent> {
    private static final String NOT_READY = "org.apache.ratis.protocol.exceptions.ServerNotReadyException";

    @Override
    public FilterReply decide(ILoggingEvent event) {
        IThrowableProxy thrown = event.getThrowableProxy();
        boolean isNoise = thrown != null
                && event.getLoggerName().startsWith("org.apache.ratis.")
                && thrown.getClassName().equals(NOT_READY);
        return isNoise ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
