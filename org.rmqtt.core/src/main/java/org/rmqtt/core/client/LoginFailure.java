package org.rmqtt.core.client;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.security.AuthDecision;

/** Tells an operator which authenticator has refused a client, and why. */
final class LoginFailure {
    private LoginFailure() {}

    static String explain(
            AuthenticationChain.Outcome login, AuthDecision.Deny deny, @Nullable String username, boolean hasPassword) {
        if (login.by() == null) {
            return (username == null ? "the client sent no user name" : "no authenticator knows this user")
                    + ", and allow_anonymous is false";
        }
        return "refused by " + login.by() + ": " + cause(login, deny, hasPassword);
    }

    private static String cause(AuthenticationChain.Outcome login, AuthDecision.Deny deny, boolean hasPassword) {
        if (deny.reasonString() != null) {
            return deny.reasonString();
        } else if (login.isFallback()) {
            return "no user matches these credentials";
        } else if (!deny.equals(AuthDecision.BAD_CREDENTIALS)) {
            return deny.reason().text();
        }
        return hasPassword ? "the password was rejected" : "the client sent no password";
    }
}
