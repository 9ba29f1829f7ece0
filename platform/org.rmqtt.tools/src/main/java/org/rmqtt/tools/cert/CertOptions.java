package org.rmqtt.tools.cert;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.rmqtt.tools.init.Setup;

/**
 * What a new certificate should have. An invalid value causes an {@link IllegalArgumentException}.
 *
 * @param csr a signing request with the public key
 * @param hosts further host names and addresses of a server
 */
public record CertOptions(Optional<Path> csr, List<String> hosts, int days) {
    /** Checks the values. */
    public CertOptions {
        hosts.forEach(Setup::requireHost);
        if (days < 1) {
            throw new IllegalArgumentException("--days: expected a positive number");
        }
    }
}
