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
            checks.read("client_crl", file -> tls.revocations().read());
        }
        if (!settings.text("kind").equals("quic")) {
            checks.read("ticket_secret_file", SessionTickets::read);
        }
        if (tls.ecdsa() == null) {
            return checks.findings();
        }
        checks.identity("ecdsa_cert", "ecdsa_key", "key_password");
        return Stream.concat(checks.findings().stream(), pairing(settings.path() + "ecdsa_cert", tls).stream())
                .toList();
    }

    /** Only a warning, so that it does not keep a new {@code cert} from being applied. */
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
