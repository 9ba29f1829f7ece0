package org.rmqtt.http.api.figures;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Properties;
import org.rmqtt.api.throttle.ThrottleReason;

/** Says what a figure is. Figures of plug-ins have their name only. Stateless. */
public final class FigureHelp {
    private static final String MAXIMUM = ".max";
    private static final Map<String, String> SOURCES = Map.of(
            ".custom", "from clients",
            ".admin", "from the HTTP API and the console",
            ".lastwill", "from will messages",
            ".system", "from the broker itself",
            ".bridge", "from bridges");

    private static final Properties TEXTS = new Properties();

    static {
        try (InputStream in = FigureHelp.class.getResourceAsStream("figures.properties")) {
            TEXTS.load(in);
        } catch (IOException e) {
            throw new IllegalStateException("failed to read figures.properties from the bundle", e);
        }
        for (ThrottleReason reason : ThrottleReason.values()) {
            TEXTS.setProperty(
                    "throttled." + reason.code(), "Times that a client was throttled because " + reason.description());
        }
    }

    private FigureHelp() {}

    public static String of(String figure) {
        if (figure.startsWith("queues.")) {
            return of("queue" + figure.substring(figure.indexOf('.'))) + "; total of all work queues";
        }
        String known = TEXTS.getProperty(
                figure.startsWith("bridge.") ? "bridge" + figure.substring(figure.lastIndexOf('.')) : figure);
        if (known != null) {
            return known;
        }
        if (figure.endsWith(MAXIMUM)) {
            String of = TEXTS.getProperty(figure.substring(0, figure.length() - MAXIMUM.length()));
            return of == null ? "Metric " + figure : of + ", peak since startup";
        }
        int kind = figure.lastIndexOf('.');
        String source = kind < 0 ? null : SOURCES.get(figure.substring(kind));
        String of = source == null ? null : TEXTS.getProperty(figure.substring(0, kind));
        return of == null ? "Metric " + figure : of + ", " + source;
    }
}
