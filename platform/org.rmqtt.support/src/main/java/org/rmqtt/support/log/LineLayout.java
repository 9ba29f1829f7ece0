package org.rmqtt.support.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.util.CachingDateFormatter;
import java.util.HexFormat;

/**
 * A line of the log: time, level, node, the last part of the logger's name and the message; below it the stack trace, if there
 * is one. Logback's own layout for patterns makes a hundred classes before its first line.
 *
 * <p>A message, that of an exception too, may have what a client has sent. So a further line of it begins with a blank, that
 * nobody takes it for a line of the log, and control characters, which a terminal might obey, are written as their numbers.
 */
public final class LineLayout extends LayoutBase<ILoggingEvent> {
    private static final int LEVEL_CHARS = 5;
    private static final String INDENT = "  ";

    private final String node;

    /** With the first line: the time zones of the JDK are a hundred classes. */
    private static final class Time {
        private static final CachingDateFormatter FORMAT = new CachingDateFormatter("yyyy-MM-dd HH:mm:ss.SSS");

        private Time() {}
    }

    /** The layout of a log whose node nobody knows yet: without it. */
    public LineLayout() {
        this(" ");
    }

    /** The layout of the log of a node. */
    public LineLayout(int node) {
        this(" [" + node + "] ");
    }

    private LineLayout(String node) {
        this.node = node;
    }

    /** Makes what the first line needs. */
    public static void setUp() {
        Time.FORMAT.format(0);
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        String level = event.getLevel().toString();
        String logger = event.getLoggerName();
        StringBuilder line = new StringBuilder(128)
                .append(Time.FORMAT.format(event.getTimeStamp()))
                .append(' ')
                .append(level)
                .append(" ".repeat(LEVEL_CHARS - level.length()))
                .append(node)
                .append(logger, logger.lastIndexOf('.') + 1, logger.length())
                .append(' ');
        append(line, String.valueOf(event.getFormattedMessage()));
        if (event.getThrowableProxy() != null) {
            append(line, ThrowableProxyUtil.asString(event.getThrowableProxy()).replace(System.lineSeparator(), "\n"));
        }
        return line.toString();
    }

    private static void append(StringBuilder line, String text) {
        int written = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\t' || !Character.isISOControl(c)) {
                continue;
            }
            line.append(text, written, i);
            written = i + 1;
            if (c != '\n') {
                line.append("\\x").append(HexFormat.of().toHexDigits((byte) c));
            } else if (written < text.length()) {
                line.append(c).append(" \t".indexOf(text.charAt(written)) < 0 ? INDENT : "");
            }
        }
        line.append(text, written, text.length()).append(System.lineSeparator());
    }
}
