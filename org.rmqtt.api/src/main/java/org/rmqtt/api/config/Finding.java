package org.rmqtt.api.config;

/**
 * A problem in the settings of a plug-in. The broker reports it with the file and line of its path.
 *
 * @param path the key or table that it is about, such as {@code rules.0}; empty for the whole file
 * @param kind what follows from it
 * @param text the message, which names the key and contains no secret
 */
public record Finding(String path, Kind kind, String text) {
    /** What follows from a finding. */
    public enum Kind {
        /** The settings are rejected. */
        INVALID,
        /** The settings are accepted, but a part of them cannot work. This is logged as an error and raises an alarm. */
        FLAW,
        /** The settings are accepted with a warning. */
        WARNING,
        /** The key is not declared, and is ignored. */
        UNKNOWN,
        /** The key is declared as having no effect. */
        IGNORED
    }

    /** A finding that rejects the settings. */
    public static Finding invalid(String path, String text) {
        return new Finding(path, Kind.INVALID, text);
    }
}
