package org.rmqtt.auth.jwt;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.security.support.Template;

/** Checks the placeholders in {@code validate_claims}. */
final class ClaimCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        List<Finding> found = new ArrayList<>();
        settings.below("validate_claims").forEach((claim, values) -> {
            String key = "validate_claims." + claim;
            try {
                Template.parse(values, Template.Place.LOGIN);
            } catch (IllegalArgumentException e) {
                found.add(Finding.invalid(key, key + ": " + e.getMessage()));
            }
        });
        return found;
    }
}
