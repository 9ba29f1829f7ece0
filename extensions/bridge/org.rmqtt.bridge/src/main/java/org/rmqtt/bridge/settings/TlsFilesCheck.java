package org.rmqtt.bridge.settings;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.tls.FileChecks;

/** Reads the certificates and keys that enabled bridges name. Each kind of bridge declares only some of these keys. */
final class TlsFilesCheck implements SettingsCheck {
    @Override
    public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        return settings.tables("bridges").stream()
                .filter(bridge -> bridge.flag("enable"))
                .flatMap(bridge -> new FileChecks(bridge, files)
                                .authorities("root_cert")
                                .authorities("root_certificates")
                                .authorities("cert_chain_file")
                                .authorities("properties.ssl.ca.location")
                                .identity("client_cert", "client_key", "client_key_password")
                                .identity(
                                        "properties.ssl.certificate.location",
                                        "properties.ssl.key.location",
                                        "properties.ssl.key.password")
                                .findings()
                                .stream())
                .toList();
    }
}
