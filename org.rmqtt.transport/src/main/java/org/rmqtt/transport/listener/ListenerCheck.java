package org.rmqtt.transport.listener;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.transport.tls.TlsFilesCheck;
import org.rmqtt.transport.tls.TlsSettings;

/** Checks that an enabled listener could use its settings and its TLS files. It does not try to bind the address. */
final class ListenerCheck implements SettingsCheck {
    @Override
    public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        if (!settings.flag("enable")) {
            return List.of();
        }
        Map<String, Object> values = new HashMap<>();
        for (DeclaredKey key : DeclaredKey.of(ListenerConfig.class)) {
            if (settings.has(key.name())) {
                values.put(
                        key.name(),
                        key.isList() ? settings.texts(key.name()).toArray(String[]::new) : settings.text(key.name()));
            }
        }
        TlsSettings tls =
                ListenerSettingsParser.parse("invalid settings", values).tls();
        return tls == null ? List.of() : TlsFilesCheck.findings(settings, tls);
    }
}
