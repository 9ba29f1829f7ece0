package org.rmqtt.oidc;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.tls.FileChecks;

/** Finds the settings with which nobody could sign in, without asking the provider. */
final class OidcCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        String issuer = settings.text("issuer");
        return issuer.isEmpty() ? List.of() : Finding.ofParser("issuer", () -> OidcSettings.issuer(issuer));
    }

    @Override
    public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        List<Finding> found = new ArrayList<>();
        Stream.of("issuer", "client_id", "client_secret")
                .filter(key -> settings.text(key).isBlank())
                .forEach(key -> found.add(Finding.invalid(key, key + " is not set")));
        if (Stream.of("groups.read", "groups.operate", "groups.administer")
                .flatMap(key -> settings.texts(key).stream())
                .allMatch(String::isBlank)) {
            found.add(Finding.invalid("groups.read", OidcSettings.NO_GROUPS));
        }
        found.addAll(new FileChecks(settings, files).authorities("tls.ca").findings());
        return found;
    }
}
