package org.rmqtt.core.session;

import org.rmqtt.core.kind.SessionKind;

/** Names sessions and their owners for operators. */
public final class SessionNames {
    private static final int MAX_LENGTH = 64;

    private SessionNames() {}

    /** What a session is, and its name. */
    public static String describe(String clientId) {
        SessionKind kind = SessionKind.of(clientId);
        return kind instanceof SessionKind.WorkQueue queue
                ? "queue " + quote(queue.name())
                : (kind.isInternal() ? "internal session " : "client ") + quote(clientId);
    }

    /** Clients choose their names, and must not be able to forge a part of the log. */
    public static String quote(String name) {
        String shown = name.length() > MAX_LENGTH ? name.substring(0, MAX_LENGTH) + "..." : name;
        return '"' + shown.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}\"]", "?") + '"';
    }
}
