package org.rmqtt.core.session;

import org.rmqtt.state.InnerIds;

/** Names sessions and their owners for operators. */
public final class SessionNames {
    private static final int MAX_LENGTH = 64;

    private SessionNames() {}

    /** What a session is, and its name. */
    public static String describe(String clientId) {
        return InnerIds.workQueue(clientId)
                .map(name -> "queue " + quote(name))
                .orElseGet(() -> (InnerIds.isReserved(clientId) ? "internal session " : "client ") + quote(clientId));
    }

    /** Clients choose their names, and must not be able to forge a part of the log. */
    public static String quote(String name) {
        String shown = name.length() > MAX_LENGTH ? name.substring(0, MAX_LENGTH) + "..." : name;
        return '"' + shown.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}\"]", "?") + '"';
    }
}
