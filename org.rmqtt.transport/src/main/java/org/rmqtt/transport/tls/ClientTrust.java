package org.rmqtt.transport.tls;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;

/**
 * Checks the validity and the revocation of a client's certificates after each handshake. A resumed TLS session skips the trust
 * manager, however old its certificate is. Immutable.
 */
public final class ClientTrust {
    private final Set<TrustAnchor> anchors;

    /** PKIX does not look beyond a trust anchor, but a trusted intermediate CA can be revoked too. */
    private final Map<X509Certificate, List<Serial>> anchorPaths = new HashMap<>();

    private final Set<Serial> revoked;

    /** Identifies a certificate. */
    public record Serial(X500Principal issuer, BigInteger number) {
        static Serial of(X509Certificate certificate) {
            return new Serial(certificate.getIssuerX500Principal(), certificate.getSerialNumber());
        }
    }

    /** Without authorities, for a listener that asks for no certificates. */
    ClientTrust(List<X509Certificate> authorities, Set<Serial> revoked) {
        this.anchors =
                authorities.stream().map(each -> new TrustAnchor(each, null)).collect(Collectors.toUnmodifiableSet());
        this.revoked = revoked;
        authorities.forEach(each -> anchorPaths.put(each, withSigners(each, authorities)));
    }

    /** An authority, and the authorities whose keys have signed it, directly or indirectly. */
    private static List<Serial> withSigners(X509Certificate authority, List<X509Certificate> authorities) {
        List<X509Certificate> found = new ArrayList<>(List.of(authority));
        for (int i = 0; i < found.size(); i++) {
            for (X509Certificate candidate : authorities) {
                if (!found.contains(candidate) && hasSigned(candidate, found.get(i))) {
                    found.add(candidate);
                }
            }
        }
        return found.stream().map(Serial::of).toList();
    }

    private static boolean hasSigned(X509Certificate authority, X509Certificate certificate) {
        if (!certificate.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /**
     * Checks the chain that a client has shown.
     *
     * @return the certificates on which its access depends
     * @throws CertificateException with the reason to refuse it
     */
    public List<Serial> check(List<X509Certificate> shown, Instant now) throws CertificateException {
        if (anchors.isEmpty()) {
            return List.of();
        } else if (shown.isEmpty()) {
            throw new CertificateException("the TLS session has no client certificate");
        }
        // PKIX ignores the dates of a client certificate that is itself a trust anchor
        requireUnexpired(shown.get(0), now);
        PKIXCertPathBuilderResult built = validate(shown, now);
        List<Serial> path = new ArrayList<>();
        built.getCertPath().getCertificates().forEach(each -> path.add(Serial.of((X509Certificate) each)));
        path.addAll(anchorPaths.get(built.getTrustAnchor().getTrustedCert()));
        if (isRevoked(path)) {
            throw new CertificateException("the client certificate is revoked (serial "
                    + path.get(0).number().toString(16) + ")");
        }
        return List.copyOf(path);
    }

    private PKIXCertPathBuilderResult validate(List<X509Certificate> shown, Instant now) throws CertificateException {
        try {
            X509CertSelector target = new X509CertSelector();
            target.setCertificate(shown.get(0));
            PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, target);
            parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(shown)));
            parameters.setDate(Date.from(now));
            // the JDK's check needs a current CRL of every CA, and may download one
            parameters.setRevocationEnabled(false);
            return (PKIXCertPathBuilderResult)
                    CertPathBuilder.getInstance("PKIX").build(parameters);
        } catch (GeneralSecurityException e) {
            for (X509Certificate each : shown) {
                requireUnexpired(each, now);
            }
            throw new CertificateException("the client certificate is not issued by a trusted CA", e);
        }
    }

    private static void requireUnexpired(X509Certificate certificate, Instant now) throws CertificateException {
        Instant end = certificate.getNotAfter().toInstant();
        if (now.isAfter(end)) {
            throw new CertificateException("the client certificate expired at " + end);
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
