package org.rmqtt.auth.http;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.InvalidSettingException;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.tls.FileChecks;

/** Checks that both requests of {@code rmqtt-auth-http} can be built, and that its TLS files can be used. */
final class HttpCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        List<Finding> found = new ArrayList<>();
        for (String table : List.of("http_auth_req", "http_acl_req")) {
            Map<String, Object> properties = new HashMap<>();
            for (String prefix : List.of("http_headers", table)) {
                settings.below(prefix).forEach((key, value) -> properties.put(prefix + "." + key, value));
            }
            try {
                RequestForm.of(table, settings.text(table + ".url"), settings.text(table + ".method"), properties);
            } catch (IllegalArgumentException e) {
                String path = e instanceof InvalidSettingException invalid ? invalid.path() : table + ".url";
                found.add(Finding.invalid(path, String.valueOf(e.getMessage())));
            }
        }
        return found.stream().distinct().toList();
    }

    @Override
    public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        return new FileChecks(settings, files)
                .authorities("tls.ca")
                .identity("tls.cert", "tls.key", "tls.key_password")
                .findings();
    }
}
