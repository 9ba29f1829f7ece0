package org.rmqtt.auth.jwt;

import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.api.tls.FileChecks;

/** Checks that the settings name a usable verification key. The shipped file names none, which is no error until the plug-in starts. */
final class JwtCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        if (!settings.text("jwks").isBlank()) {
            return checkKeySet(settings);
        }
        if (settings.text("encrypt").equals("public-key")) {
            return settings.text("public_key").isBlank()
                    ? List.of(Finding.invalid("encrypt", "encrypt = \"public-key\" requires public_key"))
                    : List.of();
        }
        boolean namesKey = settings.has("hmac_secret") || settings.has("jwks") || settings.has("public_key");
        return namesKey ? checkSecret(settings, KeyFormats::secretBytes) : List.of();
    }

    private static List<Finding> checkKeySet(Table settings) {
        if (!settings.has("validate_claims.aud") && !settings.flag("allow_any_audience")) {
            return List.of(Finding.invalid("jwks", ClaimRules.NO_AUDIENCE));
        }
        return settings.text("jwks").matches("(?i)https?://.*")
                ? Finding.ofParser("jwks", () -> settings.read("jwks", HttpCalls::url))
                : List.of();
    }

    private static List<Finding> checkSecret(Table settings, BiConsumer<String, Boolean> parser) {
        try {
            parser.accept(settings.text("hmac_secret"), settings.flag("hmac_base64"));
            return List.of();
        } catch (IllegalArgumentException e) {
            return List.of(Finding.invalid("hmac_secret", String.valueOf(e.getMessage())));
        }
    }

    @Override
    public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        FileChecks checks = new FileChecks(settings, files);
        if (settings.text("jwks").matches("(?i)https?://.*")) {
            checks.authorities("tls.ca");
        } else if (!settings.text("jwks").isBlank()) {
            checks.read("jwks", file -> KeyRing.read(file, json -> KeyFormats.set(json, true)));
        } else if (settings.text("encrypt").equals("public-key")) {
            checks.read("public_key", file -> KeyRing.read(file, KeyFormats::pem));
        } else {
            // RMQTT's file has an example secret, which is harmless while the plug-in is not started
            return checkSecret(settings, KeyFormats::usableSecret);
        }
        return checks.findings();
    }
}
