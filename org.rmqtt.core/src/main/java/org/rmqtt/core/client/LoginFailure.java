package org.rmqtt.core.client;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;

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

    /** The end of the log line of a client that has no account; empty for any other refusal. */
    static String advice(AuthenticationChain.Outcome login, ClientInfo client) {
        boolean isUnknownUser = login.isFallback() && login.decision().equals(AuthDecision.BAD_CREDENTIALS);
        if (login.by() != null && !isUnknownUser) {
            return "";
        }
        String advice = ". To create credentials for it, run: rmqttd user add NAME";
        return login.by() == null
                        && client.connection().isRelayed()
                        && client.address().isLoopbackAddress()
                ? ". The client is not local, because it connects through a proxy or from a web page of another site"
                        + advice
                : advice;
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
