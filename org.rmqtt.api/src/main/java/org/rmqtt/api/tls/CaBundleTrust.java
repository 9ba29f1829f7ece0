package org.rmqtt.api.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Trusts a peer only if both the JDK's trust manager and a {@link CaBundle} accept it. Thread-safe. */
final class CaBundleTrust extends X509ExtendedTrustManager {
    private final CaBundle bundle;
    private final List<X509Certificate> certificates;
    private final X509ExtendedTrustManager standard;

    CaBundleTrust(CaBundle bundle, List<X509Certificate> certificates) {
        this.bundle = bundle;
        this.certificates = certificates;
        standard = trusting(certificates);
    }

    /**
     * The JDK ignores the name constraints of a trust anchor. A peer's CA that has some thus becomes an anchor here, once the bundle has
     * validated it.
     */
    private X509ExtendedTrustManager standard(X509Certificate[] chain, String role) throws CertificateException {
        if (Stream.of(chain).noneMatch(NameConstraints::arePresent)) {
            return standard;
        }
        List<X509Certificate> path = bundle.validate(List.of(chain), Instant.now(), role);
        return trusting(
                Stream.concat(certificates.stream(), path.stream().skip(1)).toList());
    }

    private static X509ExtendedTrustManager trusting(List<X509Certificate> certificates) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate each : certificates) {
                store.setCertificateEntry("authority " + store.size(), each);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("the CA certificates cannot be used: " + e.getMessage(), e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        standard(chain, "client").checkClientTrusted(chain, authType);
        bundle.validate(List.of(chain), Instant.now(), "client");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        standard(chain, "client").checkClientTrusted(chain, authType, socket);
        bundle.validate(List.of(chain), Instant.now(), "client");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        standard(chain, "client").checkClientTrusted(chain, authType, engine);
        bundle.validate(List.of(chain), Instant.now(), "client");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        standard(chain, "server").checkServerTrusted(chain, authType);
        bundle.validate(List.of(chain), Instant.now(), "server");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        standard(chain, "server").checkServerTrusted(chain, authType, socket);
        bundle.validate(List.of(chain), Instant.now(), "server");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        standard(chain, "server").checkServerTrusted(chain, authType, engine);
        bundle.validate(List.of(chain), Instant.now(), "server");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return standard.getAcceptedIssuers();
    }
}
