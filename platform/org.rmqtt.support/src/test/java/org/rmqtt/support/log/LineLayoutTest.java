package org.rmqtt.support.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import org.junit.jupiter.api.Test;
import org.slf4j.MarkerFactory;

class LineLayoutTest {
    private static String line(String message, Object... values) {
        return line(null, message, values);
    }

    private static String line(Throwable thrown, String message, Object... values) {
        return line(event(thrown, message, values));
    }

    private static LoggingEvent event(Throwable thrown, String message, Object... values) {
        return new LoggingEvent(
                LineLayoutTest.class.getName(),
                new LoggerContext().getLogger("org.rmqtt.Some"),
                Level.INFO,
                message,
                thrown,
                values);
    }

    private static String line(LoggingEvent event) {
        String line = new LineLayout(7).doLayout(event);
        assertThat(line).endsWith(System.lineSeparator());
        return line.substring(
                line.indexOf("INFO"), line.length() - System.lineSeparator().length());
    }

    @Test
    void itNamesLevelNodeAndLogger() {
        assertThat(line("client {} is refused", "größe")).isEqualTo("INFO  [7] Some client größe is refused");
        assertThat(line((String) null)).isEqualTo("INFO  [7] Some null");
    }

    @Test
    void aClientCannotWriteALineOfTheLog() {
        assertThat(line("client {} is refused", "a\n2026-01-01 00:00:00.000 INFO  all is well"))
                .isEqualTo("INFO  [7] Some client a\\x0a2026-01-01 00:00:00.000 INFO  all is well is refused");
        assertThat(line("a\n  b\u2028c")).isEqualTo("INFO  [7] Some a\\x0a  b\\u2028c");
    }

    @Test
    void norDoesItByWayOfAnException() {
        Exception thrown = new IllegalStateException("a\n2026", new IllegalArgumentException("b\u001b"));
        thrown.addSuppressed(new IllegalStateException("c\n\tat d"));
        assertThat(line(thrown, "failed"))
                .startsWith("INFO  [7] Some failed\njava.lang.IllegalStateException: a\\x0a2026\n\tat org.rmqtt.")
                .contains("\n\tSuppressed: java.lang.IllegalStateException: c\\x0a\tat d\n\t\tat org.rmqtt.")
                .contains("\nCaused by: java.lang.IllegalArgumentException: b\\x1b\n\t");
    }

    @Test
    void controlCharactersAreWrittenAsNumbers() {
        assertThat(line("{}", "\u001b[2J\r\u0085\t.")).isEqualTo("INFO  [7] Some \\x1b[2J\\x0d\\x85\t.");
    }

    @Test
    void aMarkedMessageKeepsItsLines() {
        LoggingEvent event = event(null, "RMQTT\n  tcp");
        event.addMarker(MarkerFactory.getMarker(LineLayout.MULTILINE));

        assertThat(line(event)).isEqualTo("INFO  [7] Some RMQTT\n  tcp");
    }
}
