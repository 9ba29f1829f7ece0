package org.rmqtt.auth.jwt;

import java.util.List;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Checks that the settings name a usable verification key. The shipped file names none, and the plug-in then refuses clients. */
final class JwtCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        if (!settings.text("jwks").isBlank()) {
            return List.of();
        }
        if (settings.text("encrypt").equals("public-key")) {
            return settings.text("public_key").isBlank()
                    ? List.of(Finding.invalid("encrypt", "encrypt = \"public-key\" requires public_key"))
                    : List.of();
        }
        try {
            if (settings.has("hmac_secret") || settings.has("jwks") || settings.has("public_key")) {
                KeyFormats.secretBytes(settings.text("hmac_secret"), settings.flag("hmac_base64"));
            }
            return List.of();
        } catch (IllegalArgumentException e) {
            return List.of(Finding.invalid("hmac_secret", String.valueOf(e.getMessage())));
        }
    }
}
