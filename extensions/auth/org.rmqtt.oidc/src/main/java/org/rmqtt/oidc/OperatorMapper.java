package org.rmqtt.oidc;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.rmqtt.api.login.LoginException;
import org.rmqtt.api.login.Operator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps a user's claims to a name and a scope. */
record OperatorMapper(OidcSettings settings) {
    private static final Logger LOG = LoggerFactory.getLogger(OperatorMapper.class);
    private static final int MAX_LISTED_GROUPS = 20;

    /** The provider's UserInfo endpoint. */
    interface UserInfoSource {
        /** Blocks. There are no claims if the provider has no such endpoint. */
        Claims fetch() throws LoginException;
    }

    /** Asks the UserInfo endpoint at most once, and only for what the ID token lacks. */
    Operator map(Claims idToken, UserInfoSource userInfo) throws LoginException {
        String claim = settings.config().groups__claim();
        if (idToken.lacks(claim) && !idToken.hasOverage(claim)) {
            Claims all;
            try {
                all = idToken.orElse(userInfo.fetch());
            } catch (LoginException e) {
                throw new LoginException("the ID token has no claim " + claim
                        + (idToken.groups(claim).isPresent() ? Claims.VERIFIED : "") + ", and " + e.getMessage());
            }
            return new Operator(name(all), scope(all));
        }
        String scope = scope(idToken);
        return new Operator(
                idToken.name().or(() -> fetchName(idToken, userInfo)).orElse(idToken.subject()), scope);
    }

    /** A name is not worth refusing the user. */
    private static Optional<String> fetchName(Claims idToken, UserInfoSource userInfo) {
        try {
            return idToken.orElse(userInfo.fetch()).name();
        } catch (LoginException e) {
            LOG.info("Using the claim sub as the user's name: the ID token has no name, and {}", e.getMessage());
            return Optional.empty();
        }
    }

    private static String name(Claims claims) {
        return claims.name().orElse(claims.subject());
    }

    private String scope(Claims claims) throws LoginException {
        String name = name(claims);
        String claim = settings.config().groups__claim();
        if (claims.hasOverage(claim)) {
            throw new LoginException(
                    name + " has too many groups for the ID token, so the provider has omitted the claim "
                            + claim + " (group overage); in Microsoft Entra ID, send only the groups assigned to the"
                            + " application, or assign app roles and set groups_claim to roles");
        }
        List<String> groups = claims.groups(claim)
                .orElseThrow(() -> new LoginException(name + " has no claim " + claim
                        + ": the user is in no group, or the provider does not send groups; check groups_claim and"
                        + " oauth_scopes. The claims are "
                        + new TreeSet<>(claims.values().keySet())));
        if (claims.isUnverified(claim)) {
            throw new LoginException(
                    "the claim " + claim + " of " + name + " is not verified: " + claim + Claims.VERIFIED
                            + " is not true; verify it at the provider, or set groups_claim to a claim that users cannot edit");
        }
        return settings.scopeOf(groups)
                .orElseThrow(() -> new LoginException(name
                        + " is in no group of groups.read, groups.operate or groups.administer. The user's groups are "
                        + groups.stream().limit(MAX_LISTED_GROUPS).toList()));
    }
}
