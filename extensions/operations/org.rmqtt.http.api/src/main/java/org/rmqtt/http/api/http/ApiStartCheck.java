package org.rmqtt.http.api.http;

import java.util.List;
import java.util.Map;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Tells {@code rmqttd check} whether the API would be served. */
final class ApiStartCheck implements SettingsCheck {
    @Override
    public List<Finding> checkStart(Table settings, Map<String, Object> node) {
        if (ConfigValues.isLoopback(node.get("http.laddr").toString())
                || !settings.text("http_bearer_token").isEmpty()) {
            return List.of();
        }
        return List.of(
                new Finding(
                        "",
                        Finding.Kind.WARNING,
                        "a non-loopback address requires http_bearer_token; the API is disabled until it is set, unless the node has an account"));
    }
}
