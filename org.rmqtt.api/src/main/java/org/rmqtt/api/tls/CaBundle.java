package org.rmqtt.api.tls;

import java.io.IOException;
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
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The certificates of a CA file, for verifying peers. One that another certificate of the file has issued is an intermediate CA, and
 * is validated like one that the peer has sent. The others are the trust anchors. Unlike the JDK's PKIX, this also enforces an
 * anchor's validity period, name constraints and path length. Immutable.
 */
public final class CaBundle {
    private static final String NAME_CONSTRAINTS = "2.5.29.30";
    private static final int MAX_INTERMEDIATES = 10;

    private final List<X509Certificate> certificates;
    private final List<X509Certificate> anchors;
    private final List<X509Certificate> intermediates;

    /** Takes the certificates in any order. */
    public CaBundle(List<X509Certificate> certificates) {
        this.certificates = List.copyOf(certificates);
        anchors = certificates.stream()
                .filter(each -> isAnchor(each, certificates))
                .toList();
        intermediates =
                certificates.stream().filter(each -> !anchors.contains(each)).toList();
    }

    /** CAs that have only signed each other are anchors too. */
    private static boolean isAnchor(X509Certificate certificate, List<X509Certificate> all) {
        return withIssuers(certificate, all).stream()
                        .allMatch(issuer -> withIssuers(issuer, all).contains(certificate))
                || hasSigned(certificate, certificate);
    }

    /** A certificate, and the candidates whose keys have signed it, directly or indirectly. */
    private static List<X509Certificate> withIssuers(X509Certificate certificate, List<X509Certificate> candidates) {
        List<X509Certificate> found = new ArrayList<>(List.of(certificate));
        for (int i = 0; i < found.size(); i++) {
            for (X509Certificate candidate : candidates) {
                if (!found.contains(candidate) && hasSigned(candidate, found.get(i))) {
                    found.add(candidate);
                }
            }
        }
        return found;
    }

    private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /**
     * Validates the chain that a peer has sent. It does not check revocation, host names or the extended key usage.
     *
     * @param chain the peer's certificate, and then any others
     * @param role what messages call the peer, such as {@code client}
     * @return the certification path, from the peer's certificate to the trust anchor
     * @throws CertificateException with the reason to refuse the peer
     */
    public List<X509Certificate> validate(List<X509Certificate> chain, Instant now, String role)
            throws CertificateException {
        Set<TrustAnchor> candidates = anchors.stream()
                .filter(anchor -> invalidDate(anchor, now).isEmpty())
                .map(anchor -> new TrustAnchor(anchor, null))
                .collect(Collectors.toCollection(HashSet::new));
        GeneralSecurityException failure = null;
        try {
            while (!candidates.isEmpty()) {
                PKIXCertPathBuilderResult built = build(chain, candidates, now);
                X509Certificate anchor = built.getTrustAnchor().getTrustedCert();
                List<X509Certificate> below = built.getCertPath().getCertificates().stream()
                        .map(X509Certificate.class::cast)
                        .toList();
                if (violation(anchor, below).isEmpty()) {
                    return Stream.concat(below.stream(), Stream.of(anchor)).toList();
                }
                candidates.removeIf(each -> each.getTrustedCert().equals(anchor));
            }
        } catch (GeneralSecurityException e) {
            failure = e;
        }
        throw new CertificateException("the " + role + " certificate " + diagnose(chain, now), failure);
    }

    private PKIXCertPathBuilderResult build(List<X509Certificate> chain, Set<TrustAnchor> candidates, Instant now)
            throws GeneralSecurityException {
        X509CertSelector target = new X509CertSelector();
        target.setCertificate(chain.get(0));
        PKIXBuilderParameters parameters = new PKIXBuilderParameters(candidates, target);
        parameters.addCertStore(
                CertStore.getInstance("Collection", new CollectionCertStoreParameters(withIntermediates(chain))));
        parameters.setDate(Date.from(now));
        parameters.setMaxPathLength(MAX_INTERMEDIATES);
        // a CA's link to its policy statement is no reason to refuse its certificates
        parameters.setPolicyQualifiersRejected(false);
        // the JDK's check needs a current CRL of every CA, and may download one
        parameters.setRevocationEnabled(false);
        return (PKIXCertPathBuilderResult) CertPathBuilder.getInstance("PKIX").build(parameters);
    }

    private List<X509Certificate> withIntermediates(List<X509Certificate> chain) {
        return Stream.concat(chain.stream(), intermediates.stream()).toList();
    }

    /** The JDK does not say why it has found no path, so this inspects the certificate's issuers. */
    private String diagnose(List<X509Certificate> chain, Instant now) {
        List<X509Certificate> candidates = new ArrayList<>(certificates);
        chain.stream().limit(MAX_INTERMEDIATES).forEach(candidates::add);
        List<X509Certificate> path = withIssuers(chain.get(0), candidates);
        Optional<String> reason = invalidDate(path.get(0), now);
        for (int i = 1; i < path.size() && reason.isEmpty(); i++) {
            X509Certificate issuer = path.get(i);
            List<X509Certificate> below = path.subList(0, i);
            reason = invalidDate(issuer, now)
                    .map(text -> "depends on the CA " + name(issuer) + ", which " + text)
                    .or(() -> violation(issuer, below));
        }
        return reason.orElse("is not issued by a trusted CA");
    }

    private static Optional<String> invalidDate(X509Certificate certificate, Instant now) {
        Instant start = certificate.getNotBefore().toInstant();
        Instant end = certificate.getNotAfter().toInstant();
        if (now.isAfter(end)) {
            return Optional.of("expired at " + end);
        }
        return now.isBefore(start) ? Optional.of("is not valid before " + start) : Optional.empty();
    }

    /** The constraint of a CA that the path below it violates. Self-issued CA certificates are exempt (RFC 5280, section 6.1). */
    private static Optional<String> violation(X509Certificate authority, List<X509Certificate> below) {
        List<X509Certificate> constrained = below.stream()
                .filter(each -> each.equals(below.get(0))
                        || !each.getSubjectX500Principal().equals(each.getIssuerX500Principal()))
                .toList();
        int pathLength = authority.getBasicConstraints();
        if (pathLength >= 0 && constrained.size() - 1 > pathLength) {
            return Optional.of("violates the path length constraint of the CA " + name(authority));
        }
        return permitsNames(authority, constrained)
                ? Optional.empty()
                : Optional.of("violates the name constraints of the CA " + name(authority));
    }

    private static boolean permitsNames(X509Certificate authority, List<X509Certificate> issued) {
        byte[] extension = authority.getExtensionValue(NAME_CONSTRAINTS);
        if (extension == null) {
            return true;
        }
        X509CertSelector permitted = new X509CertSelector();
        try {
            permitted.setNameConstraints(Der.Value.of(extension).content());
        } catch (IOException e) {
            return issued.isEmpty();
        }
        return issued.stream().allMatch(permitted::match);
    }

    private static String name(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName().replaceAll("\\p{Cc}", "?");
    }

    /** A message for each certificate of the file that cannot be part of a path now. */
    public List<String> warnings(Instant now) {
        return certificates.stream()
                .flatMap(each -> invalidDate(each, now).stream()
                        .map(text -> name(each) + " " + text + "; certificates that depend on it are refused"))
                .toList();
    }

    /** A trust manager that applies {@link #validate} after the JDK's checks of key usage, algorithms and host names. */
    public X509ExtendedTrustManager trustManager() {
        return new CaBundleTrust(this, certificates);
    }
}
