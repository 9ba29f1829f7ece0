package org.rmqtt.auth.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;

class FileCheckTest {
    /** A row without a reason is accepted. The file {@code pom.xml} exists, and has no key or certificate. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            priority | 1 |
            password_file | '' | password_file is empty
            password_file | absent | password_file does not exist
            password_file | src | password_file: src
            acl_file | absent | file not found
            acl_file | pom.xml | pom.xml:1
            """)
    void rejectsOnlyWhatWouldRefuseClients(String key, String value, String reason) {
        Map<String, Object> settings = new HashMap<>(Map.of("password_file", "pom.xml"));
        settings.put(key, value);
        KeySchema.Reading reading = KeySchema.of(FileConfig.class).read(settings);

        List<Finding> findings = reading.findings().isEmpty()
                ? new FileCheck().checkUsable(reading.settings(), Path::of)
                : reading.findings();

        assertThat(findings)
                .hasSize(reason == null ? 0 : 1)
                .allSatisfy(finding -> assertThat(finding.kind() + " " + finding.text())
                        .matches("(INVALID|FLAW) .*")
                        .contains(reason)
                        .doesNotContain("hidden"));
    }
}
