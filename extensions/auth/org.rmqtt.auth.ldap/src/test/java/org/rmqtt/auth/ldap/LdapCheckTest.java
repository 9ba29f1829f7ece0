package org.rmqtt.auth.ldap;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;

class LdapCheckTest {
    /** A row without a reason is accepted. The file {@code pom.xml} exists, and has no key or certificate. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            url | ldap://a:389 ldaps://[::1]:636/ |
            filter | objectClass=person |
            url | ldap://a http://b | url must be
            url | ldap://user:hidden@a | url must be
            url | ldap://a:99999 | url must be
            url | '' | url is missing
            base_dn | plant | not a valid DN
            group_base_dn | groups | not a valid DN
            filter | (&(a=b) | filter is not valid
            filter | (&(host=%c)(load=100%)) |
            filter | (host=${client}) | unknown placeholder ${client}
            bind_password | hidden | must be set together
            starttls | true | already uses TLS
            tls.ca | absent | no such file
            tls.ca | pom.xml | tls.ca: pom.xml
            """)
    void rejectsOnlyWhatWouldRefuseClients(String key, String value, String reason) {
        Map<String, Object> settings = new HashMap<>(Map.of("url", "ldaps://a", "base_dn", "dc=plant"));
        settings.put(key, value);
        KeySchema.Reading reading = KeySchema.of(LdapConfig.class).read(settings);

        List<Finding> findings = reading.findings().isEmpty()
                ? new LdapCheck().checkUsable(reading.settings(), Path::of)
                : reading.findings();

        assertThat(findings)
                .hasSize(reason == null ? 0 : 1)
                .allSatisfy(finding -> assertThat(finding.kind() + " " + finding.text())
                        .matches("INVALID .*")
                        .contains(reason)
                        .doesNotContain("hidden"));
    }
}
