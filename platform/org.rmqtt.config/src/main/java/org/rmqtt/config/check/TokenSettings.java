package org.rmqtt.config.check;

import java.util.ArrayList;
import java.util.List;

/** Finds the settings for tokens and their expiry that can admit a stranger. */
final class TokenSettings {
    private static final int MIN_SECRET_CHARS = 32;

    private TokenSettings() {}

    static List<String> risks(Configured jwt) {
        List<String> risks = new ArrayList<>();
        if (jwt.text("validate_claims.exp").equals("false")) {
            risks.add("validate_claims.exp is false: a token can be valid forever");
        }
        if (jwt.text("validate_claims.nbf").equals("false")) {
            risks.add("validate_claims.nbf is false: a token is accepted before it is valid");
        }
        if (jwt.text("disconnect_if_expiry").equals("false")) {
            risks.add("disconnect_if_expiry is false: a client stays connected after its credentials have expired");
        }
        if (jwt.isTrue("allow_any_audience") && !jwt.has("validate_claims.aud")) {
            risks.add("allow_any_audience is true: tokens for the provider's other services are accepted");
        }
        boolean usesSecret = jwt.has("hmac_secret")
                && !jwt.has("jwks")
                && !jwt.text("encrypt").equals("public-key");
        if (usesSecret && jwt.text("hmac_secret").length() < MIN_SECRET_CHARS) {
            risks.add("hmac_secret has fewer than " + MIN_SECRET_CHARS + " characters: it can be brute-forced");
        }
        return risks;
    }
}
