package org.rmqtt.http.api.http;

/**
 * Who asks.
 *
 * @param name that of its token or person; empty if the API requires no authentication
 */
public record Caller(String name, Scope scope, Kind kind) {
    /** How a caller has authenticated. */
    public enum Kind {
        ANONYMOUS,
        TOKEN,
        ACCOUNT,
        SSO
    }

    /** The holder of a token. */
    public Caller(String name, Scope scope) {
        this(name, scope, Kind.TOKEN);
    }

    void require(Scope needed) {
        if (scope.compareTo(needed) < 0) {
            throw new ApiException(
                    403,
                    "insufficient scope: " + needed.word()
                            + (kind == Kind.TOKEN ? " is required, but token " : " is required, but ") + name
                            + " has scope " + scope.word());
        }
    }
}
