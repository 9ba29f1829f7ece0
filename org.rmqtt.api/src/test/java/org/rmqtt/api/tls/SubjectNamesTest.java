package org.rmqtt.api.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubjectNamesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "CN=device-7,OU=Pumps,O=Example,L=Bonn,ST=NRW,C=DE | C=DE, ST=NRW, L=Bonn, O=Example, OU=Pumps, CN=device-7",
                "CN=a,O=Example\\, Inc.,C=DE | C=DE, O=Example, Inc., CN=a",
                "CN=\\#1 \\+ \\\"x\\\" | CN=#1 + \"x\"",
                "CN=a+OU=b,DC=example,DC=org | DC=org, DC=example, CN=a + OU=b",
                "CN=Grüße 東京 | CN=Grüße 東京",
                "2.5.4.5=#1303313233,CN=a | CN=a, serialNumber=123",
                "2.5.4.45=#0302000F,CN=a | CN=a, uniqueIdentifier=000F",
                "UID=7,2.5.4.42=#0C0161,1.2.3.4=#0C0162 | OID(1.2.3.4)=b, givenName=a, uid=7",
            })
    void writesThemAsRmqttDoes(String rfc2253, String expected) {
        assertThat(SubjectNames.of(new X500Principal(rfc2253))).isEqualTo(expected);
    }

    @Test
    void knowsRmqttsNamesOfTypes() {
        X500Principal subject = new X500Principal("E=a@example.org,CN=a", Map.of("E", "1.2.840.113549.1.9.1"));
        assertThat(SubjectNames.of(subject)).isEqualTo("CN=a, Email=a@example.org");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "CN=pump+2.5.4.5=#130131,O=x | pump",
                "CN=pump-with-a-long-name+OU=b | pump-with-a-long-name",
                "CN=second,CN=first | first",
                "CN=\\#a\\,b\\;c\\=d | #a,b;c=d",
                "CN=#1E0400FC6771 | ü東",
                "CN=#1C04000000FC | ü",
                "CN=#140261FC | aü",
                "CN=#1402C3BC | ü",
                "O=nameless |",
                "'' |"
            })
    void findsTheCommonNameInEveryForm(String rfc4514, String expected) {
        assertThat(SubjectNames.commonName(new X500Principal(rfc4514))).isEqualTo(expected);
    }
}
