package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.connection.ClientCertificate;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy.CertificateName;
import org.rmqtt.transport.tls.ClientCertificates;

class CertificateUsernameTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            spiffe://example.org/device/pump-7    | uri  | false | spiffe://example.org/device/pump-7
            spiffe://example.org/device/pump-7    | path | false | /device/pump-7
            spiffe://example.org/device/pump-7    | name | true  | pump-7
            SPIFFE://example.org/device/pump-7/   | name | false | pump-7
            spiffe://example.org                  | uri  | false | spiffe://example.org
            spiffe://example.org                  | name | false |
            spiffe://example.org/                 | path | false |
            spiffe://example.org/                 | name | true  | common
            spiffe:///pump-7                      | uri  | false |
            https://example.org/pump-7            | name | false |
            https://example.org/pump-7            | name | true  | common
            spiffe://example.org/a https://b/c    | uri  | false |
            """)
    void theSpiffeIdComesFirstAndOnlyTheCertificateIsAFallback(
            String uris, String format, boolean usesCommonName, String expected) throws Exception {
        CertificateBuilder builder =
                new CertificateBuilder().subject("CN=common").setIsCertificateAuthority(true);
        for (String uri : uris.split(" ", -1)) {
            builder.addSanUriName(uri);
        }
        ClientCertificate certificate =
                ClientCertificates.of(builder.buildSelfSigned().getCertificate(), false);
        ListenerSettings settings = Listening.settings(
                "cert_spiffe_as_username",
                true,
                "cert_spiffe_username_format",
                format,
                "cert_cn_as_username",
                usesCommonName);
        InetSocketAddress peer = new InetSocketAddress("192.0.2.1", 1);

        CertificateName source = settings.policies()
                .applyTo(new ConnectionInfo("a", peer, peer, certificate, settings.policy()))
                .policy()
                .access()
                .certificateName();

        assertThat(source).isNotEqualTo(CertificateName.NONE);
        assertThat(source.nameIn(certificate)).isEqualTo(expected);
    }
}
