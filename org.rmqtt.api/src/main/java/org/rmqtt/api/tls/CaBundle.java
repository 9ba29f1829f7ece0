package org.rmqtt.api.tls;

import static org.rmqtt.api.tls.PathSearch.hasSigned;
import static org.rmqtt.api.tls.PathSearch.invalidDate;
import static org.rmqtt.api.tls.PathSearch.name;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The certificates of a CA file, for verifying peers. One that another certificate of the file has issued is an intermediate CA, and
 * is validated like one that the peer has sent. The others are the trust anchors. Unlike the JDK's PKIX, this also enforces an
 * anchor's validity period, name constraints and path length. Immutable.
 */
public final class CaBundle {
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
        PathSearch search = new PathSearch(anchors, intermediates, chain, now);
        return search.complete(List.of(chain.get(0)))
                .orElseThrow(() -> new CertificateException("the " + role + " certificate " + search.failure()));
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
