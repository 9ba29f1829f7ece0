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
    private static final String PREFIX = "validate_claims.";

    private final JwtConfig config;
    private final long leewayMillis;
    private final Map<String, List<Template>> expected = new TreeMap<>();

    ClaimRules(JwtConfig config, Map<String, Object> properties) {
        this.config = config;
        leewayMillis = ConfigValues.parseDuration(config.leeway()).toMillis();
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
        Grant grant = new Grant(
                Grants.attributes(claims),
                config.disconnect__if__expiry() ? end : Grant.NEVER,
                Grants.rules(claims.get("acl"), client, config.disconnect__if__pub__rejected()),
                Grants.lists(claims),
                Grants.limits(claims));
        expected.forEach((name, values) -> {
            if (values.stream()
                    .map(value -> value.fill(placeholder -> Template.valueOf(placeholder, client)))
                    .noneMatch(value -> value != null
                            && (value.equals(grant.attributes().get(name))
                                    || grant.values(name).contains(value)))) {
                throw new IllegalArgumentException("the " + name + " claim does not have the expected value");
            }
        });
        return new AuthDecision.Allow(Boolean.TRUE.equals(claims.get("superuser")), grant);
    }

    /** Whether a claim must have some value. */
    boolean expects(String claim) {
        return expected.containsKey(claim);
    }
}
