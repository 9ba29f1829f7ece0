package org.rmqtt.support.hash;

import org.rmqtt.api.mqtt.Topics;

/** The user names that a password file can hold. */
public final class UserNames {
    private static final int MAX_CHARS = 1024;

    private UserNames() {}

    /** Throws an {@link IllegalArgumentException} that states the rules if the name breaks one. */
    public static void check(String name) {
        if (name.isEmpty()
                || name.length() > MAX_CHARS
                || !name.equals(name.strip())
                || name.startsWith("#")
                || name.contains(":")
                || Topics.hasControl(name)) {
            throw new IllegalArgumentException("a user name must have 1 to " + MAX_CHARS
                    + " characters, no colon, no control character, no leading # and no leading or trailing space");
        }
    }
}
