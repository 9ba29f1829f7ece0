package org.rmqtt.http.api.http;

/**
 * Who asks.
 *
 * @param name that of its token or person; empty for an anonymous caller
 * @param recheck authorizes the request again, and throws an {@link ApiException} if that fails; blocks. An outdated node may have admitted a
 *     removed caller, so a change that grants access runs it after the node has caught up with the quorum
 */
public record Caller(String name, Scope scope, Kind kind, Runnable recheck) {
    private static final Runnable NO_CHECK = () -> {};

    /** How a caller has authenticated. */
    public enum Kind {
        ANONYMOUS,
        TOKEN,
        ACCOUNT,
        SSO
    }

    public Caller(String name, Scope scope, Kind kind) {
        this(name, scope, kind, NO_CHECK);
    }

    /** The holder of a token. */
    public Caller(String name, Scope scope) {
        this(name, scope, Kind.TOKEN);
    }

    boolean has(Scope needed) {
        return scope.compareTo(needed) >= 0;
    }

    void require(Scope needed) {
        if (!has(needed)) {
            throw new ApiException(
                    403,
                    "insufficient scope: " + needed.word()
                            + (kind == Kind.TOKEN ? " is required, but token " : " is required, but ") + name
                            + " has scope " + scope.word());
        }
    }
}
