package org.rmqtt.transport.tls;

import java.math.BigInteger;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.rmqtt.api.tls.CaBundle;

/**
 * Checks the validity and the revocation of a client's certificates after each handshake. A resumed TLS session skips the
 * handshake's trust manager, however old its certificate is. Immutable.
 */
public final class ClientTrust {
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";

    private final boolean requiresCertificate;
    private final CaBundle authorities;
    private final Set<Serial> revoked;

    /** Identifies a certificate. */
    public record Serial(X500Principal issuer, BigInteger number) {
        static Serial of(X509Certificate certificate) {
            return new Serial(certificate.getIssuerX500Principal(), certificate.getSerialNumber());
        }
    }

    /** Without authorities, for a listener that asks for no certificates. */
    ClientTrust(List<X509Certificate> authorities, Set<Serial> revoked) {
        requiresCertificate = !authorities.isEmpty();
        this.authorities = new CaBundle(authorities);
        this.revoked = revoked;
    }

    /**
     * Checks the chain that a client has shown.
     *
     * @return the certificates on which its access depends
     * @throws CertificateException with the reason to refuse it
     */
    public List<Serial> check(List<X509Certificate> shown, Instant now) throws CertificateException {
        if (!requiresCertificate) {
            return List.of();
        } else if (shown.isEmpty()) {
            throw new CertificateException("the TLS session has no client certificate");
        }
        List<X509Certificate> validated = authorities.validate(shown, now, "client");
        for (X509Certificate authority : validated.subList(1, validated.size())) {
            checkIssuesClients(authority);
        }
        List<Serial> path = validated.stream().map(Serial::of).toList();
        if (isRevoked(path)) {
            throw new CertificateException("the client certificate is revoked (serial "
                    + path.get(0).number().toString(16) + ")");
        }
        return path;
    }

    /** As in OpenSSL, the extended key usage of a CA limits the certificates below it. The JDK checks only that of the client. */
    private static void checkIssuesClients(X509Certificate authority) throws CertificateException {
        List<String> usages = authority.getExtendedKeyUsage();
        if (usages != null && !usages.contains(CLIENT_AUTH) && !usages.contains(ANY_USAGE)) {
            throw new CertificateException("the client certificate depends on the CA "
                    + authority.getSubjectX500Principal().getName().replaceAll("\\p{Cc}", "?")
                    + ", whose extended key usage does not include clientAuth");
        }
    }

    /** Whether any of these certificates is revoked. */
    public boolean isRevoked(List<Serial> path) {
        return path.stream().anyMatch(revoked::contains);
    }

    boolean revokesTheSameAs(ClientTrust other) {
        return revoked.equals(other.revoked);
    }
}
