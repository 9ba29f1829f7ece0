package org.rmqtt.core.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.regex.Pattern;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.core.kind.SessionKind;

/** Names sessions and their owners for operators. */
public final class SessionNames {
    private static final int MAX_LENGTH = 64;
    private static final int MAX_LENGTH_IN_COMMAND = 256;

    /** Operators paste the command into a shell, so a client must not be able to put anything else there. */
    private static final Pattern SHELL_WORD = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.:@-]*");

    private SessionNames() {}

    /** What a session is, and its name. */
    public static String describe(String clientId) {
        SessionKind kind = SessionKind.of(clientId);
        return kind instanceof SessionKind.WorkQueue queue
                ? "queue " + quote(queue.name())
                : (kind.isInternal() ? "internal session " : "client ") + quote(clientId);
    }

    /** The command that deletes a client's session; null for an internal session, or a client id that is too long to show. */
    public static @Nullable String deletion(String clientId) {
        if (SessionKind.of(clientId) != SessionKind.Client.ORDINARY || clientId.length() > MAX_LENGTH_IN_COMMAND) {
            return null;
        }
        return SHELL_WORD.matcher(clientId).matches()
                ? "rmqttd shell kick " + clientId
                : "DELETE /api/v1/space?data=sessions&owner_type=client&owner=" + URLEncoder.encode(clientId, UTF_8);
    }

    /** Clients choose their names, and must not be able to forge a part of the log. */
    public static String quote(String name) {
        String shown = name.length() > MAX_LENGTH ? name.substring(0, MAX_LENGTH) + "..." : name;
        return '"' + shown.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}\"]", "?") + '"';
    }
}
