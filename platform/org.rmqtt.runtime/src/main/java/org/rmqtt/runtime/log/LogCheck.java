package org.rmqtt.runtime.log;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.api.mqtt.Topics;

/** Parses the lists of the section {@code log}, for its components and for the validation of files and changes. */
final class LogCheck implements SettingsCheck {
    private static final ValueType LEVEL = new ValueType.OneOf("trace", "debug", "info", "warn", "error", "off");
    private static final Settings CHECK = new Settings("org.rmqtt.log");

    @Override
    public List<Finding> check(Table settings) {
        List<Finding> found = new ArrayList<>();
        found.addAll(Finding.ofParser("levels", () -> levels(settings.texts("levels"))));
        found.addAll(Finding.ofParser("trace_topics", () -> requireFilters(settings.texts("trace_topics"))));
        return found;
    }

    /** The level of each logger; throws an {@link IllegalArgumentException} for an invalid item. */
    static Map<String, String> levels(List<String> items) {
        Map<String, String> levels = new LinkedHashMap<>();
        for (String each : items) {
            int equals = each.indexOf('=');
            if (equals < 1) {
                throw CHECK.bad("levels", each, "it must be <logger>=<level>");
            }
            Object level = CHECK.read("levels", each, () -> LEVEL.convert(each.substring(equals + 1)));
            levels.put(each.substring(0, equals).strip(), level.toString());
        }
        return levels;
    }

    /** Throws an {@link IllegalArgumentException} for an invalid item of {@code trace_topics}. */
    static void requireFilters(List<String> filters) {
        for (String filter : filters) {
            if (!Topics.isValidFilter(filter)) {
                throw new IllegalArgumentException(
                        CHECK.pid() + ": trace_topics = " + filter + " is not a valid topic filter");
            }
        }
    }
}
