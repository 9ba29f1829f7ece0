package org.rmqtt.auth.ldap;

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

class LdapCheckTest {
    private final KeySchema schema = KeySchema.of(LdapConfig.class);

    private List<Finding> findings(String key, String value) {
        Map<String, Object> settings = new HashMap<>(Map.of("url", "ldaps://a", "base_dn", "dc=plant"));
        settings.put(key, value);
        return schema.read(settings).findings();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"url | ldap://a:389 ldaps://[::1]:636/", "filter | objectClass=person", "tls.ca | ca.pem"})
    void acceptsWhatThePlugInCanUse(String key, String value) {
        assertThat(findings(key, value)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "url | ldap://a http://b | url must be",
                "url | ldap://user:hidden@a | url must be",
                "url | ldap://a:99999 | url must be",
                "url | '' | url is missing",
                "base_dn | plant | not a valid DN",
                "group_base_dn | groups | not a valid DN",
                "filter | (&(a=b) | filter is not valid",
                "bind_password | hidden | must be set together",
                "starttls | true | already uses TLS"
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
        assertThat(new LdapCheck().checkStart(empty, Map.of()))
                .extracting(Finding::path)
                .contains("url");
    }
}
