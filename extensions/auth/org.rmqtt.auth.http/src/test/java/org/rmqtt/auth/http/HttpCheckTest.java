package org.rmqtt.auth.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;

class HttpCheckTest {
    /** A row without a reason is accepted. The file {@code pom.xml} exists, and has no key or certificate. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http_auth_req.params.user | %u |
            http_auth_req.params.key | hidden%2F%C3%A9 |
            http_auth_req.params.key | hidden%z | http_auth_req.params.key: unknown placeholder %z
            http_auth_req.params.topic | %t | has no value in an authentication request
            http_headers.X-Key | hidden |
            http_headers.X-Key | hid%den%u |
            http_headers.X-User | ${username} | cannot contain a placeholder
            http_acl_req.params.topic | %t | requires http_acl_req.url
            http_headers.X Key | hidden | invalid in HTTP
            tls.ca | absent | no such file
            tls.cert | pom.xml | tls.cert: pom.xml
            """)
    void rejectsOnlyWhatWouldRefuseClients(String key, String value, String reason) {
        Map<String, Object> settings = new HashMap<>(Map.of("http_auth_req.url", "http://auth/login"));
        settings.put(key, value);
        KeySchema.Reading reading = KeySchema.of(HttpConfig.class).read(settings);

        List<Finding> findings = reading.findings().isEmpty()
                ? new HttpCheck().checkUsable(reading.settings(), Path::of)
                : reading.findings();

        assertThat(findings)
                .hasSize(reason == null ? 0 : 1)
                .allSatisfy(finding -> assertThat(finding.kind() + " " + finding.text())
                        .matches("INVALID .*")
                        .contains(reason)
                        .doesNotContain("hidden"));
    }
}
