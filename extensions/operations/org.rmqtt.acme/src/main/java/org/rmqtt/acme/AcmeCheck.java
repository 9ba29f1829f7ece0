package org.rmqtt.acme;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.tls.KeyMaterial;

/** Finds settings with which no certificate can be ordered. */
final class AcmeCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        return Finding.ofParser("", () -> AcmeSettings.of(settings.properties()));
    }

    @Override
    public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        if (!settings.text("ca_certificate").isBlank()) {
            KeyMaterial.authorities(files.apply(settings.text("ca_certificate")));
        }
        return List.of();
    }
}
