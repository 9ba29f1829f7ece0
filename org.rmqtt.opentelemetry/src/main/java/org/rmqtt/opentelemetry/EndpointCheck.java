package org.rmqtt.opentelemetry;

import java.util.List;
import java.util.Map;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Tells {@code rmqttd check} whether the exporter would reject its endpoint. */
final class EndpointCheck implements SettingsCheck {
    @Override
    public List<Finding> checkStart(Table settings, Map<String, Object> node) {
        return settings.text("endpoint").matches("(?s).*[@?#].*")
                ? List.of(Finding.invalid(
                        "endpoint",
                        "endpoint must not contain credentials, a query or a fragment; put credentials in headers"))
                : List.of();
    }
}
