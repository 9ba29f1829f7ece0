package org.rmqtt.api.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyCatalogTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            jwks | https://u:p@a/keys | true
            jwks | https://a/keys?key=k | true
            jwks | https://a/keys | false
            url | jdbc:mariadb:sequential://a,b/db?password=p | true
            url | jdbc:postgresql://a/db | false
            http_auth_req.params.api_key | k | true
            http_auth_req.params.user | %u | false
            http_auth_req.params.user | ${username} | false
            bridges.0.properties.sasl.oauthbearer.config | principal=a | true
            bridges.0.properties.linger.ms | 5 | false
            rules | ['allow', 'all', 'publish', ['http://a/?']] | false
            """)
    void aValueCanMakeAKeySecret(String key, String value, boolean isSecret) {
        assertThat(KeyCatalog.isSecret(key, value)).isEqualTo(isSecret);
    }

    @Test
    void oneItemMakesAListSecret() {
        List<String> urls = List.of("file:///a", "https://a/?key=k");
        assertThat(KeyCatalog.isSecret("urls", urls)).isTrue();
        assertThat(KeyCatalog.isSecret("urls", urls.toArray(String[]::new))).isTrue();
    }
}
