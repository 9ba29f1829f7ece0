package org.rmqtt.bridge;

import java.util.List;
import org.rmqtt.api.config.Table;

/**
 * What goes out by one entry.
 *
 * @param filter which messages
 * @param withRetained whether those that are retained go when the bridge starts
 * @param skipLevels so many levels of a topic are left out
 * @param isJson whether the payload goes in an envelope
 * @param mapping the entry's expressions
 */
public record Route(String filter, boolean withRetained, int skipLevels, boolean isJson, Mapping mapping) {
    /** One without expressions. */
    public Route(String filter, boolean withRetained, int skipLevels, boolean isJson) {
        this(filter, withRetained, skipLevels, isJson, Mapping.NONE);
    }

    /** The routes of a bridge whose entries have expressions at or below some keys. */
    public static List<Route> mapped(Table bridge, String... keys) {
        return bridge.tables("entries").stream()
                .map(entry -> new Route(entry.text("local.topic_filter"), false, 0, false, Mapping.of(entry, keys)))
                .toList();
    }

    /** That of an entry. */
    public static Route of(Table entry, boolean withRetained) {
        return new Route(
                entry.text("local.topic_filter"),
                withRetained,
                entry.number("remote.skip_levels"),
                entry.text("remote.schema").equals("json"),
                Mapping.of(entry));
    }
}
