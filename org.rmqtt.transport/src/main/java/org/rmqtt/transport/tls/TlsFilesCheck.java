package org.rmqtt.transport.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.tls.FileChecks;
import org.rmqtt.api.tls.KeyMaterial;

/** Reads the files that a {@link CertificateStore} would read. It runs outside the framework, so it cannot use Netty. */
public final class TlsFilesCheck {
    private TlsFilesCheck() {}

    /** Takes the keys of a listener, and their parsed form. A CRL at a URL is not downloaded. */
    public static List<Finding> findings(Table settings, TlsSettings tls) {
        FileChecks checks = new FileChecks(settings, Path::of).identity("cert", "key", "key_password");
        if (tls.requireClient()) {
            if (checks.findings().stream().noneMatch(finding -> finding.kind() == Finding.Kind.INVALID)
                    && tls.clientAuthorities() == null) {
                checks.read("cert", file -> tls.trusted(KeyMaterial.read(file, tls.key(), tls.keyPassword())));
            }
            checks.caBundle("client_ca_certs");
        }
        if (tls.revocations() != null && tls.revocations().file() != null) {
            checks.read(
                    settings.text("client_crl").isBlank() ? "crl" : "client_crl",
                    file -> tls.revocations().read());
        }
        return Stream.concat(checks.findings().stream(), warnings(settings, tls))
                .toList();
    }

    /** A listener opens without these files. */
    private static Stream<Finding> warnings(Table settings, TlsSettings tls) {
        FileChecks checks = new FileChecks(settings, Path::of);
        if (tls.ticketSecret() != null) {
            checks.read("ticket_secret_file", SessionTickets::read);
        }
        Optional<Finding> pairing = Optional.empty();
        if (tls.ecdsa() != null) {
            checks.identity("ecdsa_cert", "ecdsa_key", "key_password");
            pairing = pairing(settings.path() + "ecdsa_cert", tls);
        }
        return Stream.concat(
                checks.findings().stream()
                        .map(finding -> new Finding(finding.path(), Finding.Kind.WARNING, finding.text())),
                pairing.stream());
    }

    private static Optional<Finding> pairing(String key, TlsSettings tls) {
        try {
            return EcdsaPairing.problem(
                            KeyMaterial.read(tls.certificate(), tls.key(), tls.keyPassword()),
                            KeyMaterial.read(
                                    tls.ecdsa().certificate(), tls.ecdsa().key(), tls.keyPassword()))
                    .map(problem -> new Finding(key, Finding.Kind.WARNING, key + " is not used: " + problem));
        } catch (IllegalArgumentException alreadyFound) {
            return Optional.empty();
        }
    }
}
