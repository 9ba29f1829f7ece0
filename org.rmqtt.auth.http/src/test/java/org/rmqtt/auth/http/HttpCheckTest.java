package org.rmqtt.auth.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;

class HttpCheckTest {
    private final KeySchema schema = KeySchema.of(HttpConfig.class);

    private List<Finding> findings(String key, String value) {
        Map<String, Object> settings = new HashMap<>(Map.of("http_auth_req.url", "http://auth/login"));
        settings.put(key, value);
        return schema.read(settings).findings();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"http_auth_req.params.user | %u", "http_headers.X-Key | hidden"})
    void acceptsWhatThePlugInCanUse(String key, String value) {
        assertThat(findings(key, value)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "http_acl_req.params.topic | %t | requires http_acl_req.url",
                "http_headers.X Key | hidden | invalid in HTTP"
            })
    void rejectsWhatWouldRefuseAllClients(String key, String value, String reason) {
        assertThat(findings(key, value)).singleElement().satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(Finding.Kind.INVALID);
            assertThat(finding.text()).contains(reason).doesNotContain("hidden");
        });
    }
}
