package org.rmqtt.api.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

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
        try {
            KeyStore trusted = null;
            if (authorities != null) {
                trusted = emptyStore();
                for (X509Certificate each : KeyMaterial.authorities(authorities)) {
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
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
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
