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
                    403, "this takes a token that may " + needed.word() + "; " + name + " may " + scope.word());
        }
    }
}
