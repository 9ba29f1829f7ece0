package org.rmqtt.support.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.util.CachingDateFormatter;
import java.util.HexFormat;
import java.util.List;
import org.slf4j.Marker;

/**
 * A line of the log: time, level, node, the last part of the logger's name and the message; below it the stack trace, if there
 * is one. Logback's own layout for patterns makes a hundred classes before its first line.
 *
 * <p>A message, that of an exception too, may contain a client's strings. Line breaks and other control characters are therefore
 * escaped, so that such a string neither begins a line nor controls a terminal. Only an event with the marker {@link #MULTILINE}
 * keeps its line breaks.
 */
public final class LineLayout extends LayoutBase<ILoggingEvent> {
    /** The name of the marker for a message of several lines. It must not contain a client's strings. */
    public static final String MULTILINE = "MULTILINE";

    private static final int LEVEL_CHARS = 5;
    private static final char LINE_SEPARATOR = 0x2028;
    private static final char PARAGRAPH_SEPARATOR = 0x2029;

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
        append(line, String.valueOf(event.getFormattedMessage()), isMultiline(event));
        if (event.getThrowableProxy() != null) {
            appendStackTrace(line, "", event.getThrowableProxy(), 0);
        }
        return line.toString();
    }

    private static boolean isMultiline(ILoggingEvent event) {
        List<Marker> markers = event.getMarkerList();
        return markers != null && markers.stream().anyMatch(marker -> MULTILINE.equals(marker.getName()));
    }

    private static void appendStackTrace(StringBuilder line, String caption, IThrowableProxy thrown, int depth) {
        line.repeat('\t', depth).append(caption).append(thrown.getClassName());
        append(line, thrown.getMessage() == null ? "" : ": " + thrown.getMessage(), false);
        ThrowableProxyUtil.subjoinSTEPArray(line, depth + 1, thrown);
        if (thrown.getSuppressed() != null) {
            for (IThrowableProxy suppressed : thrown.getSuppressed()) {
                appendStackTrace(line, "Suppressed: ", suppressed, depth + 1);
            }
        }
        if (thrown.getCause() != null) {
            appendStackTrace(line, "Caused by: ", thrown.getCause(), depth);
        }
    }

    private static void append(StringBuilder line, String text, boolean keepsLineBreaks) {
        int written = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == LINE_SEPARATOR || c == PARAGRAPH_SEPARATOR) {
                line.append(text, written, i)
                        .append("\\u")
                        .append(HexFormat.of().toHexDigits(c));
                written = i + 1;
            } else if (Character.isISOControl(c) && c != '\t' && !(c == '\n' && keepsLineBreaks)) {
                line.append(text, written, i)
                        .append("\\x")
                        .append(HexFormat.of().toHexDigits((byte) c));
                written = i + 1;
            }
        }
        line.append(text, written, text.length()).append(System.lineSeparator());
    }
}
