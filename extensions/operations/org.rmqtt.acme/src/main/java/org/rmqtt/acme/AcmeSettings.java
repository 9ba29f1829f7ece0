package org.rmqtt.acme;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.rmqtt.api.config.Settings;

/** The validated values of {@link AcmeConfig}. The hosts are sorted and in lower case. */
record AcmeSettings(
        List<String> hosts,
        URI directory,
        String email,
        String file,
        String challengeAddress,
        Duration retryInterval,
        String caCertificate) {
    static final String PID = "org.rmqtt.acme";

    /** Throws an {@link IllegalArgumentException} that names an invalid key. */
    static AcmeSettings of(Map<String, ?> properties) {
        Settings settings = new Settings(PID);
        AcmeConfig config = settings.as(AcmeConfig.class, properties);
        List<String> hosts = Stream.of(config.hosts())
                .filter(host -> !host.isEmpty())
                .map(host -> host.toLowerCase(Locale.ROOT))
                .sorted()
                .distinct()
                .toList();
        if (!hosts.isEmpty() && !config.accept__terms()) {
            throw settings.bad("accept_terms", false, "read the CA's terms of service, and set it to true");
        }
        if (config.file().isBlank()) {
            throw settings.bad("file", config.file(), "it must be a file name");
        }
        if (config.directory().matches("(?s).*[@?#].*")) {
            // the URL appears in logs and alarms
            throw settings.bad("directory", "...", "it must not have credentials, a query or a fragment");
        }
        return new AcmeSettings(
                hosts,
                settings.read("directory", config.directory(), () -> URI.create(config.directory())),
                config.email(),
                config.file(),
                config.challenge__addr(),
                settings.duration("retry_interval", config.retry__interval()),
                config.ca__certificate());
    }

    /** Identifies what is ordered, and from whom. A certificate or a failure counts only for the same request. */
    String request() {
        return String.join(", ", hosts) + " from " + directory;
    }
}
