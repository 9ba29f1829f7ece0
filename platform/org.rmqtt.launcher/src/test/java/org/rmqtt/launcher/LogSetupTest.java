package org.rmqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.util.logging.Level;
import java.util.logging.LogManager;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LogSetupTest {
    private static final String NAME = "io.grpc.internal.LogSetupTest";

    @Test
    void warningsOfJavaUtilLoggingReachTheLogAsOneLineEach() throws IOException {
        Logger target = (Logger) LoggerFactory.getLogger(NAME);
        target.setLevel(ch.qos.logback.classic.Level.INFO);
        target.setAdditive(false);
        ListAppender<ILoggingEvent> seen = new ListAppender<>();
        seen.start();
        target.addAppender(seen);
        new LogSetup();
        try {
            java.util.logging.Logger library = java.util.logging.Logger.getLogger(NAME);
            library.info("Transport ready");
            library.log(Level.WARNING, "Failed to resolve {0}", "node-2");
            library.log(Level.SEVERE, "Stream failed", new IOException("reset"));
        } finally {
            LogManager.getLogManager().readConfiguration();
        }

        assertThat(seen.list)
                .allMatch(event -> event.getThrowableProxy() == null)
                .extracting(event -> event.getLevel() + " " + event.getFormattedMessage())
                .containsExactly("WARN Failed to resolve node-2", "ERROR Stream failed: java.io.IOException: reset");
    }
}
