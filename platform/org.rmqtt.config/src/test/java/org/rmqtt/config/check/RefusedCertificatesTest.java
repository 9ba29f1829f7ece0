package org.rmqtt.config.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.rmqtt.config.load.Problem;

class RefusedCertificatesTest {
    private static List<Problem> find(Map<String, Object> authFile, String... started) {
        return RefusedCertificates.find(
                Map.of(
                        "org.rmqtt.auth.file",
                        authFile,
                        "org.rmqtt.transport.listener~tls.external",
                        Map.of(),
                        "org.rmqtt.transport.listener~tls.devices",
                        Map.of("cross_certificate", true, "cert_cn_as_username", true)),
                Set.of(started),
                (plugin, key) -> plugin.equals("rmqtt-auth-file"));
    }

    @Test
    void notesAListenerWhoseDevicesWouldNeedPasswords() {
        assertThat(find(Map.of(), "rmqtt-acl", "rmqtt-auth-file"))
                .allMatch(problem -> problem.severity() == Problem.Severity.INFO)
                .map(Problem::text)
                .singleElement()
                .asString()
                .contains("listener tls.devices", "allow_certificates = true");
    }

    @Test
    void acceptsAnExplicitChoiceATableAndOtherAuthenticators() {
        assertThat(find(Map.of("allow_certificates", false), "rmqtt-auth-file")).isEmpty();
        assertThat(find(Map.of("listeners.0.names", new String[] {"tls.devices"}), "rmqtt-auth-file"))
                .isEmpty();
        assertThat(find(Map.of(), "rmqtt-auth-file", "rmqtt-auth-http")).isEmpty();
        assertThat(find(Map.of(), "rmqtt-acl")).isEmpty();
    }
}
