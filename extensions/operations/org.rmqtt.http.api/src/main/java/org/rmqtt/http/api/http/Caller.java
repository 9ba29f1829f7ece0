package org.rmqtt.http.api.http;

/**
 * Who asks.
 *
 * @param name that of its token; empty if the API asks for none
 */
public record Caller(String name, Scope scope) {
    void require(Scope needed) {
        if (scope.compareTo(needed) < 0) {
            throw new ApiException(
                    403,
                    "insufficient scope: " + needed.word() + " is required, but token " + name + " has scope "
                            + scope.word());
        }
    }
}
