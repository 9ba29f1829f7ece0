package org.rmqtt.auth.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;

class SqlCheckTest {
    /** A row without a reason is accepted. The file {@code pom.xml} exists, and has no key or certificate. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            url | jdbc:postgresql://a:5432,[::1]:5433/plant?sslmode=verify-full&user=a@b |
            url | jdbc:postgresql:plant |
            url | jdbc:postgresql:plant?connectTimeout=5&loginTimeout=0.5&sslrootcert=pom.xml&ssl |
            url | jdbc:mariadb://db_1 |
            url | jdbc:mariadb://db/plant?sslMode=verify-full&connectTimeout=5&password=100% |
            url | jdbc:mariadb:sequential://a:3306,address=(host=b)(port=3307)/plant |
            acl_query | SELECT ${clientid} |
            url | jdbc:mysql://db/plant?password=hidden | url must be
            url | jdbc:postgresql://db:5432 | url must be
            url | jdbc:postgresql://db:99999/plant | url must be
            url | jdbc:mariadb://user:hidden@db/plant | url must be
            auth_query | '' | auth_query is missing
            acl_query | SELECT ${user} | unknown placeholder
            acl_query | SELECT 1 WHERE name = '%U' | unknown placeholder %U
            auth_query | SELECT ${attr.site} | has no value
            url | jdbc:postgresql:plant?sslmode=hidden | option sslmode is not valid
            url | jdbc:postgresql:plant?connectTimeout=5s | option connectTimeout is not valid
            url | jdbc:postgresql:plant?password=hidden% | write % as %25
            url | jdbc:postgresql:plant?sslrootcert=absent | option sslrootcert cannot be read
            url | jdbc:mariadb://db/plant?sslMode=hidden | option sslMode is not valid
            url | jdbc:mariadb://db/plant?connectTimeout=5s | option connectTimeout is not valid
            url | jdbc:mariadb://db/plant?serverSslCert=absent | option serverSslCert cannot be read
            """)
    void rejectsOnlyWhatWouldRefuseClients(String key, String value, String reason) {
        Map<String, Object> settings =
                new HashMap<>(Map.of("url", "jdbc:postgresql://db/plant", "auth_query", "SELECT 1"));
        settings.put(key, value);
        KeySchema.Reading reading = KeySchema.of(SqlConfig.class).read(settings);

        List<Finding> findings = reading.findings().isEmpty()
                ? new SqlCheck().checkUsable(reading.settings(), Path::of)
                : reading.findings();

        assertThat(findings)
                .hasSize(reason == null ? 0 : 1)
                .allSatisfy(finding -> assertThat(finding.kind() + " " + finding.text())
                        .matches("INVALID .*")
                        .contains(reason)
                        .doesNotContain("hidden"));
    }
}
