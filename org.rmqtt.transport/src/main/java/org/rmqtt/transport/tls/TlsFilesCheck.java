package org.rmqtt.transport.tls;

import java.nio.file.Path;
import java.util.List;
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
        return checks.findings();
    }
}
