package org.rmqtt.auth.jwt;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Finds the checks of a token that are defaults here, but that the previous release makes only if a key asks for them. */
final class JwtRollbackCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        return List.of();
    }

    @Override
    public List<String> checkRollback(Table settings, Path dataDir) {
        List<String> risks = new ArrayList<>();
        List<String> unset = Stream.of("validate_claims.exp", "validate_claims.nbf", "disconnect_if_expiry")
                .filter(key -> !settings.has(key))
                .toList();
        if (!unset.isEmpty()) {
            risks.add("the previous release ignores the lifetime of a JWT by default; set " + String.join(", ", unset)
                    + " in rmqtt-auth-jwt.toml");
        }
        if (settings.below("validate_claims").values().stream().noneMatch(value -> value.contains("${username}"))) {
            risks.add("the previous release lets the holder of a JWT choose any user name; set validate_claims."
                    + settings.text("username_claim") + " = \"${username}\" in rmqtt-auth-jwt.toml");
        }
        return risks;
    }
}
