package org.rmqtt.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.X509Bundle;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.transport.fixture.TestAuthority;
import org.rmqtt.transport.tls.ClientTrust.Serial;

/** The root has revoked the CA "old". The CAs "old", "new" and "homemade" have the same name. */
class IntermediateCaTest {
    private static Map<String, X509Bundle> bundles = Map.of();

    @BeforeAll
    static void issue() throws Exception {
        TestAuthority root = TestAuthority.root("root");
        TestAuthority old = root.intermediate("issuing");
        TestAuthority fresh = root.intermediate("issuing");
        TestAuthority below = old.intermediate("below");
        bundles = Map.of(
                "root", root.bundle(),
                "old", old.bundle(),
                "new", fresh.bundle(),
                "below", below.bundle(),
                "homemade", TestAuthority.root("issuing").bundle(),
                "old-device", old.device(),
                "new-device", fresh.device(),
                "below-device", below.device());
    }

    private static List<X509Certificate> certificates(String names) {
        return Stream.of(names.split(" "))
                .map(name -> bundles.get(name).getCertificate())
                .toList();
    }

    private static List<Serial> check(String trusted, String shown, Instant now) throws CertificateException {
        return new ClientTrust(
                        certificates(trusted),
                        Set.of(Serial.of(bundles.get("old").getCertificate())))
                .check(certificates(shown), now);
    }

    @ParameterizedTest
    @CsvSource({
        "root, old-device old, revoked",
        "root new, old-device old, revoked",
        "root, old-device new old, revoked",
        "root, old-device homemade old, revoked",
        "root new old, old-device, revoked",
        "root new old below, below-device, revoked",
        "root new, old-device new, not issued by a trusted CA"
    })
    void refusesADeviceOfTheRevokedCa(String trusted, String shown, String reason) {
        assertThatThrownBy(() -> check(trusted, shown, Instant.now())).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({
        "root, new-device new",
        "root, new-device old new root",
        "root old new, new-device",
        "new, new-device",
        "new-device, new-device"
    })
    void admitsADeviceOfTheNewCaUntilItExpires(String trusted, String shown) throws CertificateException {
        X509Certificate device = certificates(shown).get(0);
        assertThat(check(trusted, shown, Instant.now())).startsWith(Serial.of(device));
        assertThatThrownBy(() ->
                        check(trusted, shown, device.getNotAfter().toInstant().plusSeconds(1)))
                .hasMessageContaining("expired");
    }
}
