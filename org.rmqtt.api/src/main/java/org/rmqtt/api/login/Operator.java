package org.rmqtt.api.login;

import java.util.List;

/**
 * An authenticated person.
 *
 * @param name as the audit log shows it
 * @param scope one of {@link #SCOPES}
 */
public record Operator(String name, String scope) {
    /** The scopes of the HTTP API. Each includes those before it. */
    public static final List<String> SCOPES = List.of("read", "operate", "administer");

    /** Rejects a blank name and an unknown scope with an {@link IllegalArgumentException}. */
    public Operator {
        if (name.isBlank() || !SCOPES.contains(scope)) {
            throw new IllegalArgumentException("an operator needs a name, and one of the scopes " + SCOPES);
        }
    }

    /** Whether the scope is {@code administer}. */
    public boolean isAdministrator() {
        return scope.equals("administer");
    }
}
