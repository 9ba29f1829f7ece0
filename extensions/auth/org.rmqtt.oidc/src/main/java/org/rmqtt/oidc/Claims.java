package org.rmqtt.oidc;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;

/** What the provider says about a user. */
record Claims(Map<String, Object> values) {
    /** Users enter these themselves. The claim {@code NAME_verified} tells whether the provider has verified the value. */
    private static final List<String> SELF_ASSERTED = List.of("email", "phone_number");

    static final String VERIFIED = "_verified";

    /** Adds the claims that are missing here. A verification counts only for the value that it came with. */
    Claims orElse(Claims other) {
        Map<String, Object> all = new HashMap<>(other.values);
        for (String claim : SELF_ASSERTED) {
            Object own = values.get(claim);
            if (own != null && !own.equals(all.get(claim))) {
                all.remove(claim + VERIFIED);
            }
        }
        values.forEach((claim, value) -> all.compute(claim, (same, added) -> value == null ? added : value));
        SELF_ASSERTED.stream()
                .filter(claim -> values.get(claim) == null)
                .forEach(claim -> all.compute(claim + VERIFIED, (flag, any) -> other.values.get(flag)));
        return new Claims(all);
    }

    String subject() {
        return String.valueOf(values.get("sub"));
    }

    /** A readable name. It grants nothing, so an address will do unless the provider calls it unverified. */
    Optional<String> name() {
        return Stream.of("preferred_username", "email")
                .filter(claim -> !has(claim + VERIFIED, false))
                .flatMap(claim -> Stream.ofNullable(values.get(claim)))
                .map(String::valueOf)
                .filter(name -> !name.isBlank())
                .findFirst();
    }

    /** Whether the user could have chosen the value of a claim. */
    boolean isUnverified(String claim) {
        return SELF_ASSERTED.contains(claim) && !has(claim + VERIFIED, true);
    }

    /** Whether a claim, or the statement on its verification, is missing. */
    boolean lacks(String claim) {
        return groups(claim).isEmpty() || (SELF_ASSERTED.contains(claim) && values.get(claim + VERIFIED) == null);
    }

    /** Whether the provider has omitted a claim because of its size, as Microsoft Entra ID does with more than 200 groups. */
    boolean hasOverage(String claim) {
        return groups(claim).isEmpty()
                && ((values.get("_claim_names") instanceof Map<?, ?> omitted && omitted.containsKey(claim))
                        || (claim.equals("groups") && has("hasgroups", true)));
    }

    /** Some providers send a boolean as a string. */
    private boolean has(String claim, boolean value) {
        return String.valueOf(values.get(claim)).equalsIgnoreCase(Boolean.toString(value));
    }

    /** The group names in a claim; empty if there is no such claim. */
    Optional<List<String>> groups(String claim) {
        return find(values, claim)
                .map(found -> names(found).filter(name -> !name.isBlank()).toList());
    }

    private static Stream<String> names(@Nullable Object value) {
        if (value instanceof List<?> list) {
            return list.stream().flatMap(Claims::names);
        } else if (value instanceof Map<?, ?> roles) {
            // Zitadel maps each role to the organizations that have granted it
            return roles.entrySet().stream()
                    .filter(role -> role.getValue() instanceof Map<?, ?> grants && !grants.isEmpty())
                    .map(role -> String.valueOf(role.getKey()));
        }
        return Stream.ofNullable(value).map(String::valueOf);
    }

    /** Each dot either selects a nested claim, or is part of a name, as in a URL. The longest name wins. */
    private static Optional<Object> find(Map<?, ?> claims, String path) {
        Optional<Object> found = Optional.ofNullable(claims.get(path));
        for (int dot = path.lastIndexOf('.'); found.isEmpty() && dot > 0; dot = path.lastIndexOf('.', dot - 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
                found = find(nested, path.substring(dot + 1));
            }
        }
        return found;
    }
}
