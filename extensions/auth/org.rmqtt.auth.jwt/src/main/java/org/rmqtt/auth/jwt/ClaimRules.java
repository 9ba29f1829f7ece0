package org.rmqtt.auth.jwt;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.support.Grants;
import org.rmqtt.api.security.support.Template;

/** What the claims of a token must be, and what they grant. Immutable. */
final class ClaimRules {
    static final String NO_AUDIENCE =
            "jwks requires validate_claims.aud, or tokens that the provider issued for other services would be accepted;"
                    + " if its tokens have no audience, set allow_any_audience = true";

    private static final String PREFIX = "validate_claims.";

    private final JwtConfig config;
    private final long leewayMillis;
    private final boolean disconnectsAtExpiry;
    private final Map<String, List<Template>> expected = new TreeMap<>();

    ClaimRules(JwtConfig config, Map<String, Object> properties) {
        this.config = config;
        leewayMillis = ConfigValues.parseDuration(config.leeway()).toMillis();
        disconnectsAtExpiry = properties.containsKey("disconnect_if_expiry")
                ? config.disconnect__if__expiry()
                : config.validate__claims_exp();
        properties.forEach((key, value) -> {
            if (key.startsWith(PREFIX)) {
                expected.put(
                        key.substring(PREFIX.length()),
                        Arrays.stream(new ValueType.Choices().convert(value))
                                .map(text -> Template.parse(text, Template.Place.LOGIN))
                                .toList());
            }
        });
        expected.keySet().removeAll(Set.of("exp", "nbf"));
        // as in RMQTT
        expected.computeIfPresent(
                "sub", (name, values) -> values.stream().limit(1).toList());
        if (!config.jwks().isBlank() && !expected.containsKey("aud") && !config.allow__any__audience()) {
            throw new IllegalArgumentException(NO_AUDIENCE);
        }
    }

    /** Lets a client in; an {@link IllegalArgumentException} says why not, and quotes no claim. */
    AuthDecision.Allow allow(Map<String, Object> claims, ClientInfo client, long nowMillis) {
        long end = Grants.millis(claims, "exp", Grant.NEVER);
        if (config.validate__claims_exp() && claims.get("exp") == null) {
            throw new IllegalArgumentException("the exp claim is missing");
        }
        if (config.validate__claims_exp() && end <= nowMillis - leewayMillis) {
            throw new IllegalArgumentException("the token has expired");
        }
        if (config.validate__claims_nbf() && Grants.millis(claims, "nbf", 0) > nowMillis + leewayMillis) {
            throw new IllegalArgumentException("the token is not valid yet (nbf)");
        }
        Grant claimed = new Grant(Grants.attributes(claims), Grant.NEVER, List.of(), Grants.lists(claims));
        for (String name : expected.keySet()) {
            if (!matches(name, claimed, client)) {
                throw new IllegalArgumentException("the " + name + " claim does not have the expected value");
            }
        }
        AuthDecision.Allow identity = identify(claimed, client);
        Grant grant = new Grant(
                claimed.attributes(),
                disconnectsAtExpiry ? end : Grant.NEVER,
                Grants.rules(claims.get("acl"), client.with(identity), config.disconnect__if__pub__rejected()),
                claimed.lists(),
                Grants.limits(claims));
        return new AuthDecision.Allow(
                Boolean.TRUE.equals(claims.get("superuser")),
                grant,
                identity.username(),
                identity.isUsernameVerified());
    }

    private boolean matches(String name, Grant grant, ClientInfo client) {
        return expected.get(name).stream()
                .map(value -> value.fill(placeholder -> Template.valueOf(placeholder, client)))
                .anyMatch(value -> value != null
                        && (value.equals(grant.attributes().get(name))
                                || grant.values(name).contains(value)));
    }

    /** Decides the user name, which the holder of a token must not be able to choose. */
    private AuthDecision.Allow identify(Grant claimed, ClientInfo client) {
        AuthDecision.Allow allow = new AuthDecision.Allow(false, claimed);
        boolean isTokenInUsername = config.from().equals("username");
        if (!isTokenInUsername
                && client.username() != null
                && (!client.claimsName() || bindsUsername(claimed, client))) {
            return allow;
        }
        String name = claimed.attributes().getOrDefault(config.username__claim(), "");
        if (!name.isEmpty()) {
            return allow.withUsername(name);
        }
        // the token is a secret, so it does not remain as the name
        return isTokenInUsername ? new AuthDecision.Allow(false, claimed, "", false) : allow.withUnverifiedUsername();
    }

    /** Whether the token is invalid under another user name. An alternative value without the placeholder binds nothing. */
    private boolean bindsUsername(Grant claimed, ClientInfo client) {
        ClientInfo renamed = client.with(new AuthDecision.Allow(false).withUsername(client.username() + "\0"));
        return expected.keySet().stream().anyMatch(name -> !matches(name, claimed, renamed));
    }
}
