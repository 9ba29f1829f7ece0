package org.rmqtt.auth.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;

class FileCheckTest {
    private final KeySchema schema = KeySchema.of(FileConfig.class);

    private List<Finding> findings(String key, String value) {
        Map<String, Object> settings = new HashMap<>(Map.of("priority", "1"));
        settings.put(key, value);
        return schema.read(settings).findings();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"password_file | users"})
    void acceptsWhatThePlugInCanUse(String key, String value) {
        assertThat(findings(key, value)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"password_file | '' | password_file is empty"})
    void rejectsWhatWouldRefuseAllClients(String key, String value, String reason) {
        assertThat(findings(key, value)).singleElement().satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(Finding.Kind.INVALID);
            assertThat(finding.text()).contains(reason).doesNotContain("hidden");
        });
    }
}
