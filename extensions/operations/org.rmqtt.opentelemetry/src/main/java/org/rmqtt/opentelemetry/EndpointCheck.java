package org.rmqtt.opentelemetry;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Checks whether the exporter would reject its endpoint, headers or CA certificates. */
final class EndpointCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        String[] headers = settings.texts("headers").toArray(String[]::new);
        List<Finding> found = new ArrayList<>();
        found.addAll(Finding.ofParser("endpoint", () -> OtlpSettings.endpoint(settings.text("endpoint"))));
        found.addAll(Finding.ofParser("headers", () -> OtlpSettings.headers(headers)));
        return found;
    }

    @Override
    public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        OtlpSettings.authorities(settings.text("ca_certificate"));
        return List.of();
    }
}
