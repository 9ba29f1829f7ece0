package org.rmqtt.api.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/** TLS towards a server. */
public final class ClientTls {
    private ClientTls() {}

    /**
     * Makes a context.
     *
     * @param authorities the file with the only certificates that are trusted; null for those of the JDK
     * @param own what is shown to the server, or null
     * @throws IllegalArgumentException if that cannot be used; the message says why
     */
    public static SSLContext context(Path authorities, KeyMaterial own) {
        return trusting(read(authorities), false, own);
    }

    /** Makes a context that trusts what a trust manager does, and shows no certificate. */
    public static SSLContext context(X509ExtendedTrustManager trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new NamedServerTrust(trust, false)}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("the certificates cannot be used: " + e.getMessage(), e);
        }
    }

    /** The same, but the certificates of the JDK are trusted, too, and the name of the server is always checked. */
    public static SSLContext contextWithPublicRoots(Path authorities, KeyMaterial own) {
        return trusting(read(authorities), true, own);
    }

    private static List<X509Certificate> read(Path authorities) {
        return authorities == null ? List.of() : KeyMaterial.authorities(authorities);
    }

    private static List<X509Certificate> publicRoots() throws GeneralSecurityException {
        TrustManagerFactory usual = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        usual.init((KeyStore) null);
        return List.of(((X509TrustManager) usual.getTrustManagers()[0]).getAcceptedIssuers());
    }

    /**
     * Makes a context from certificates.
     *
     * @param authorities the trusted certificates; empty for those of the JDK
     * @param withPublic whether those of the JDK are trusted too; the name of the server is then always checked
     * @param own what is shown to the server, or null
     */
    public static SSLContext trusting(List<X509Certificate> authorities, boolean withPublic, KeyMaterial own) {
        try {
            KeyStore trusted = null;
            if (!authorities.isEmpty()) {
                trusted = emptyStore();
                List<X509Certificate> all = new ArrayList<>(authorities);
                all.addAll(withPublic ? publicRoots() : List.of());
                for (X509Certificate each : all) {
                    trusted.setCertificateEntry("authority " + trusted.size(), each);
                }
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            KeyStore shown = emptyStore();
            if (own != null) {
                shown.setKeyEntry("own", own.key(), new char[0], own.chain().toArray(X509Certificate[]::new));
            }
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(shown, new char[0]);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    keys.getKeyManagers(),
                    new TrustManager[] {
                        new NamedServerTrust((X509ExtendedTrustManager) trust.getTrustManagers()[0], withPublic)
                    },
                    null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("the certificates cannot be used: " + e.getMessage(), e);
        }
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }
}
