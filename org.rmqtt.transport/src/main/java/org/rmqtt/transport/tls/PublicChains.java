package org.rmqtt.transport.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Recognizes a listener's chain that has a public CA, which issues certificates to anybody. The JVM's trust store alone cannot tell,
 * because operators add their private CAs to it, and it lacks newer public ones. Stateless.
 */
final class PublicChains {
    /** EV, DV, OV and IV. The CA/Browser Forum's Baseline Requirements demand one of them in each public server certificate. */
    private static final Set<String> PUBLIC_POLICIES =
            Set.of("2.23.140.1.1", "2.23.140.1.2.1", "2.23.140.1.2.2", "2.23.140.1.2.3");

    /** Signed certificate timestamps from Certificate Transparency logs (RFC 6962, 3.3). */
    private static final String TIMESTAMPS = "1.3.6.1.4.1.11129.2.4.2";

    private PublicChains() {}

    /**
     * A certificate that a public CA has issued, or a root of the JVM's trust store that was appended to a chain of another CA.
     *
     * @param chain the listener's certificate, its issuers in order, and then the rest of the file
     */
    static Optional<X509Certificate> findPublic(List<X509Certificate> chain) {
        try {
            X509CertSelector policies = new X509CertSelector();
            policies.setPolicy(PUBLIC_POLICIES);
            Optional<X509Certificate> marked = chain.stream()
                    .filter(each -> policies.match(each) || each.getExtensionValue(TIMESTAMPS) != null)
                    .findFirst();
            List<X509Certificate> appended = chain.subList(pathLength(chain), chain.size());
            return marked.isPresent() || appended.isEmpty()
                    ? marked
                    : appended.stream().filter(systemRoots()::contains).findFirst();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("the JVM's trust store cannot be read: " + e.getMessage(), e);
        }
    }

    /** How many certificates at the start of a chain are each followed by their issuer, plus one. */
    static int pathLength(List<X509Certificate> chain) {
        int length = 1;
        while (length < chain.size()
                && chain.get(length)
                        .getSubjectX500Principal()
                        .equals(chain.get(length - 1).getIssuerX500Principal())) {
            length++;
        }
        return length;
    }

    private static List<X509Certificate> systemRoots() throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init((KeyStore) null);
        return List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
    }
}
