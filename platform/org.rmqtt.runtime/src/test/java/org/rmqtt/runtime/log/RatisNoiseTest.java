package org.rmqtt.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class RatisNoiseTest {
    private static final String RATIS = "org.apache.ratis.server.RaftServer$Division";
    private static final String NOT_READY = "org.apache.ratis.protocol.exceptions.ServerNotReadyException";

    /** This bundle does not depend on Ratis, so its exceptions are known by name only. */
    private static IThrowableProxy thrown(String className, IThrowableProxy cause) {
        return (IThrowableProxy) Proxy.newProxyInstance(
                IThrowableProxy.class.getClassLoader(),
                new Class<?>[] {IThrowableProxy.class},
                (proxy, method, arguments) -> method.getName().equals("getCause") ? cause : className);
    }

    private static FilterReply decide(String logger, IThrowableProxy thrown) {
        LoggingEvent event = new LoggingEvent() {
            @Override
            public IThrowableProxy getThrowableProxy() {
                return thrown;
            }
        };
        event.setLoggerName(logger);
        return new RatisNoise().decide(event);
    }

    @Test
    void aRequestToAStoppingServerIsNotLogged() {
        IThrowableProxy notReady = thrown(NOT_READY, null);
        assertThat(decide(RATIS, notReady)).isEqualTo(FilterReply.DENY);
        assertThat(decide(RATIS, thrown("java.util.concurrent.CompletionException", notReady)))
                .isEqualTo(FilterReply.DENY);
    }

    @Test
    void aRequestThatReachesTheClosedLogIsNotLogged() {
        IThrowableProxy closed = thrown("org.apache.ratis.util.OpenCloseState$CloseTrace", null);
        assertThat(decide(RATIS, thrown("java.lang.IllegalStateException", closed)))
                .isEqualTo(FilterReply.DENY);
        assertThat(decide(RATIS, thrown("java.lang.IllegalStateException", null)))
                .isEqualTo(FilterReply.NEUTRAL);
    }

    @Test
    void aDelayedLineAfterTheBundleHasStoppedIsNotLogged() {
        IThrowableProxy missing =
                thrown("java.lang.NoClassDefFoundError", thrown("java.lang.ClassNotFoundException", null));
        assertThat(decide("org.apache.ratis.util.BatchLogger", missing)).isEqualTo(FilterReply.DENY);
        assertThat(decide(RATIS, missing)).isEqualTo(FilterReply.NEUTRAL);
    }

    @Test
    void everythingElseIsLogged() {
        assertThat(decide(RATIS, thrown("java.io.IOException", null))).isEqualTo(FilterReply.NEUTRAL);
        assertThat(decide(RATIS, null)).isEqualTo(FilterReply.NEUTRAL);
        assertThat(decide("org.rmqtt.cluster.raft", thrown(NOT_READY, null))).isEqualTo(FilterReply.NEUTRAL);
    }
}
