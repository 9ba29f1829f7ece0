package org.rmqtt.config.load;

import java.util.Locale;

/**
 * The value of one property and where it comes from.
 *
 * @param location a file and line, or the name of a variable; may be empty
 * @param overridden the value of the source with the next lower precedence, or null
 */
public record Value(Object value, Source source, String location, Value overridden) {
    /** The sources in the order of their precedence, the lowest first. */
    public enum Source {
        DEFAULT,
        FILE,
        ENVIRONMENT,
        COMMAND_LINE,
        /** One of the {@link Overrides}. */
        RUN_TIME;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }
}
