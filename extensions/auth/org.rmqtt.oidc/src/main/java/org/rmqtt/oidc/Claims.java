package org.rmqtt.oidc;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.rmqtt.api.login.LoginException;
import org.rmqtt.api.login.Operator;

/** Maps what the provider says about a user to a name and a scope. */
record Claims(Map<String, Object> values) {
    private static final int MAX_LISTED_GROUPS = 20;

    /** Whether they have a readable name and the groups. */
    boolean areComplete(OidcSettings settings) {
        return name().isPresent()
                && find(values, settings.config().groups__claim()).isPresent();
    }

    Operator operator(OidcSettings settings) throws LoginException {
        String name = name().orElse(String.valueOf(values.get("sub")));
        String claim = settings.config().groups__claim();
        Object found = find(values, claim)
                .orElseThrow(() -> new LoginException(name + " has no claim " + claim
                        + ": the user is in no group, or the provider does not send groups; check groups_claim and"
                        + " oauth_scopes. The claims are " + new TreeSet<>(values.keySet())));
        List<String> groups = (found instanceof List<?> list ? list.stream() : Stream.of(found))
                .map(String::valueOf)
                .toList();
        String scope = settings.scopeOf(groups)
                .orElseThrow(() -> new LoginException(name
                        + " is in no group of groups.read, groups.operate or groups.administer. The user's groups are "
                        + groups.stream().limit(MAX_LISTED_GROUPS).toList()));
        return new Operator(name, scope);
    }

    private Optional<String> name() {
        return Stream.of("preferred_username", "email")
                .flatMap(claim -> Stream.ofNullable(values.get(claim)))
                .map(String::valueOf)
                .filter(name -> !name.isBlank())
                .findFirst();
    }

    /** A claim's own name may have dots too, as when it is a URL. */
    private static Optional<Object> find(Map<?, ?> claims, String path) {
        int dot = path.indexOf('.');
        return !claims.containsKey(path) && dot > 0 && claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested
                ? find(nested, path.substring(dot + 1))
                : Optional.ofNullable(claims.get(path));
    }
}
