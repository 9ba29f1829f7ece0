package org.rmqtt.auth.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Table;

class SqlCheckTest {
    private final KeySchema schema = KeySchema.of(SqlConfig.class);

    private List<Finding> findings(String key, String value) {
        Map<String, Object> settings =
                new HashMap<>(Map.of("url", "jdbc:postgresql://db/plant", "auth_query", "SELECT 1"));
        settings.put(key, value);
        return schema.read(settings).findings();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "url | jdbc:postgresql://a:5432,[::1]:5433/plant?sslmode=verify-full&user=a@b",
                "url | jdbc:postgresql:plant",
                "url | jdbc:mariadb://db_1",
                "url | jdbc:mariadb:sequential://a:3306,address=(host=b)(port=3307)/plant",
                "acl_query | SELECT ${clientid}"
            })
    void acceptsWhatThePlugInCanUse(String key, String value) {
        assertThat(findings(key, value)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "url | jdbc:mysql://db/plant?password=hidden | url must be",
                "url | jdbc:postgresql://db:5432 | url must be",
                "url | jdbc:postgresql://db:99999/plant | url must be",
                "url | jdbc:mariadb://user:hidden@db/plant | url must be",
                "auth_query | '' | auth_query is missing",
                "acl_query | SELECT ${user} | unknown placeholder"
            })
    void rejectsWhatWouldRefuseAllClients(String key, String value, String reason) {
        assertThat(findings(key, value)).singleElement().satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(Finding.Kind.INVALID);
            assertThat(finding.text()).contains(reason).doesNotContain("hidden");
        });
    }

    @Test
    void missingSettingsFailOnlyTheStartCheck() {
        Table empty = schema.read(Map.of()).usable();
        assertThat(new SqlCheck().checkStart(empty, Map.of()))
                .extracting(Finding::path)
                .contains("url");
    }
}
