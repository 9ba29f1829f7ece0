package org.rmqtt.opentelemetry;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Checks whether the exporter would reject its endpoint or the CA certificates for it. */
final class EndpointCheck implements SettingsCheck {
    @Override
    public List<Finding> checkStart(Table settings, Map<String, Object> node) {
        return settings.text("endpoint").matches("(?s).*[@?#].*")
                ? List.of(Finding.invalid(
                        "endpoint",
                        "endpoint must not contain credentials, a query or a fragment; put credentials in headers"))
                : List.of();
    }

    @Override
    public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        OtlpSettings.authorities(settings.text("ca_certificate"));
        return List.of();
    }
}
