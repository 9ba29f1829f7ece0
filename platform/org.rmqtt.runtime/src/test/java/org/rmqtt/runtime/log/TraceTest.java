package org.rmqtt.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.osgi.framework.BundleContext;
import org.rmqtt.api.config.Settings;
import org.slf4j.LoggerFactory;

class TraceTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(Trace.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void restore() {
        logger.detachAppender(lines);
        logger.setLevel(null);
    }

    @Test
    void aTraceIsAnnouncedOnlyWhenItsListenerIsRegistered() {
        List<Integer> linesAtRegistration = new ArrayList<>();
        BundleContext context = (BundleContext)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {BundleContext.class}, (_, _, _) -> {
                    linesAtRegistration.add(lines.list.size());
                    return null;
                });

        new Trace(
                context,
                null,
                new Settings("org.rmqtt.log")
                        .as(LogSettings.Config.class, Map.of("trace_clients", new String[] {"pump"})));

        assertThat(linesAtRegistration).containsExactly(0);
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly("Tracing clients [pump] and topics []");
    }
}
