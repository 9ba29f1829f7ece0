package org.rmqtt.bridge;

import org.rmqtt.api.config.Table;

/**
 * What goes out by one entry.
 *
 * @param filter which messages
 * @param withRetained whether those that are retained go when the bridge starts
 * @param skipLevels so many levels of a topic are left out
 * @param isJson whether the payload goes in an envelope
 */
public record Route(String filter, boolean withRetained, int skipLevels, boolean isJson) {
    /** That of an entry. */
    public static Route of(Table entry, boolean withRetained) {
        return new Route(
                entry.text("local.topic_filter"),
                withRetained,
                entry.number("remote.skip_levels"),
                entry.text("remote.schema").equals("json"));
    }
}
