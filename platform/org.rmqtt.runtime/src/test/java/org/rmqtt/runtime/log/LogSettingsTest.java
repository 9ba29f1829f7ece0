package org.rmqtt.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LogSettingsTest {
    private final Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    private final Logger own = (Logger) LoggerFactory.getLogger("org.rmqtt.of.its.own");
    private final LogSettings settings = new LogSettings(null, Map.of());

    @AfterEach
    void restore() {
        settings.modified(Map.of());
    }

    @Test
    void aLineThatIsOnItsWayToTheConsoleGetsThereWhileTheFormatChanges() {
        Appender<ILoggingEvent> before = root.getAppender("console");
        settings.modified(Map.of("format", "json"));

        assertThat(root.getAppender("console")).isNotSameAs(before);
        assertThat(root.isAttached(before)).isFalse();
        assertThat(before.isStarted())
                .as("a thread may be about to write to it")
                .isTrue();
    }

    @Test
    void aLoggerHasALevelOfItsOwnUntilItHasNot() {
        settings.modified(Map.of("level", "warn", "levels", new String[] {"org.rmqtt.of.its.own=debug"}));
        assertThat(root.getLevel()).isEqualTo(Level.WARN);
        assertThat(own.getLevel()).isEqualTo(Level.DEBUG);

        settings.modified(Map.of("levels", new String[0]));
        assertThat(root.getLevel()).isEqualTo(Level.INFO);
        assertThat(own.getLevel()).isNull();
    }

    @Test
    void aLoggerThatIsDividedMayBeNamedAsBefore() {
        Logger connections = (Logger) LoggerFactory.getLogger("org.rmqtt.core.client");
        settings.modified(Map.of("levels", new String[] {"org.rmqtt.core.session=debug"}));
        assertThat(connections.getLevel()).isEqualTo(Level.DEBUG);

        settings.modified(
                Map.of("levels", new String[] {"org.rmqtt.core.session=debug", "org.rmqtt.core.client=warn"}));
        assertThat(connections.getLevel()).isEqualTo(Level.WARN);
    }

    @Test
    void warningsOfTheGrpcInRatisAreLoggedThoughThoseOfRatisAreNot() {
        assertThat(LoggerFactory.getLogger("org.apache.ratis.thirdparty.io.grpc.netty")
                        .isWarnEnabled())
                .isTrue();
        assertThat(LoggerFactory.getLogger("org.apache.ratis.server").isWarnEnabled())
                .isFalse();
    }

    @Test
    void aWrongLevelChangesNothing() {
        settings.modified(Map.of("level", "debug", "levels", new String[] {"org.rmqtt.of.its.own=loud"}));

        assertThat(root.getLevel()).isEqualTo(Level.INFO);
        assertThat(own.getLevel()).isNull();
    }
}
