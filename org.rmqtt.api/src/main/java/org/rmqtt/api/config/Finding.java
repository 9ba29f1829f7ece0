package org.rmqtt.api.config;

import java.util.List;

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
        IGNORED,
        /**
         * The plug-in cannot use a value. A change that introduces this is refused, and {@code rmqttd check} reports an error. At
         * startup it is a {@link #FLAW}, so a rule that is new in a release does not keep an upgraded broker from starting.
         */
        UNUSABLE
    }

    /** A finding that rejects the settings. */
    public static Finding invalid(String path, String text) {
        return new Finding(path, Kind.INVALID, text);
    }

    /**
     * Runs code with which a component parses its settings, so that a {@link SettingsCheck} rejects exactly what the component does.
     *
     * @param path that of the finding, unless the parser throws an {@link InvalidSettingException}
     * @return an {@link Kind#UNUSABLE} finding if the parser throws an {@link IllegalArgumentException}
     */
    public static List<Finding> ofParser(String path, Runnable parser) {
        try {
            parser.run();
            return List.of();
        } catch (IllegalArgumentException e) {
            String exact = e instanceof InvalidSettingException invalid ? invalid.path() : path;
            return List.of(new Finding(exact, Kind.UNUSABLE, String.valueOf(e.getMessage())));
        }
    }
}
