package org.rmqtt.core.topic;

/** Any text as one level of a topic, and back. */
public final class Levels {
    private Levels() {}

    /** The level of a text. */
    public static String escape(String text) {
        return text.replace("%", "%25").replace("/", "%2F").replace("+", "%2B").replace("#", "%23");
    }

    /** The text of such a level. */
    public static String unescape(String level) {
        return level.replace("%23", "#").replace("%2B", "+").replace("%2F", "/").replace("%25", "%");
    }
}
