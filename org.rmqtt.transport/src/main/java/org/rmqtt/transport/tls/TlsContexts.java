package org.rmqtt.transport.tls;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.rmqtt.api.tls.CaBundle;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.api.tls.TlsAlgorithms;

/** Builds the TLS context of a listener; BoringSSL where it is there, else the JDK. Stateless. */
final class TlsContexts {

    /** With others, such as Ed25519, BoringSSL refuses each handshake as Netty sets it up; the JDK does not. */
    private static final Set<String> OF_BORINGSSL = Set.of("RSA", "EC");

    /** The JDK caches sessions on the heap. */
    private static final int CACHED_SESSIONS = 2048;

    private static final String JDK_TICKETS = "jdk.tls.server.enableSessionTicketExtension";

    private TlsContexts() {}

    /**
     * Builds a context.
     *
     * @throws IllegalArgumentException if something cannot be used; the message names the file
     */
    static SslContext build(KeyMaterial own, TlsSettings settings) {
        return build(own, settings, settings.trusted(own));
    }

    /** The same with the client CAs given, which are those of the listener's primary certificate. */
    static SslContext build(KeyMaterial own, TlsSettings settings, List<X509Certificate> trusted) {
        String algorithm = own.key().getAlgorithm();
        if (algorithm.equals("DSA")) {
            throw new IllegalArgumentException(
                    settings.key() + " is a DSA key, which clients no longer accept; use an RSA, EC or Ed25519 key");
        }
        TlsAlgorithms offered = settings.algorithms();
        // BoringSSL cannot restrict the suites of TLS 1.3
        boolean boring = OpenSsl.isAvailable()
                && !offered.restrictsV13()
                && offered.ciphers().stream().allMatch(OpenSsl::isCipherSuiteAvailable)
                && OF_BORINGSSL.contains(algorithm)
                && trusted.stream()
                        .map(X509Certificate::getPublicKey)
                        .map(PublicKey::getAlgorithm)
                        .allMatch(OF_BORINGSSL::contains);
        SslContext context = build(own, settings, trusted, boring);
        if (settings.ticketSecret() != null) {
            SessionTickets.share(context, settings.ticketSecret(), trusted);
        }
        return context;
    }

    /** The counterpart of a context for clients that request a maximum fragment length, which BoringSSL ignores. */
    static synchronized SslContext fragmenting(
            SslContext usual, KeyMaterial own, TlsSettings settings, List<X509Certificate> trusted) {
        if (!(usual instanceof OpenSslContext || usual instanceof JdkSslContext)) {
            // QUIC has no records
            return usual;
        }
        // The JDK's tickets contain the certificate chain, and are too large for these clients. This is its only
        // switch.
        // A context that another thread creates meanwhile resumes sessions from its cache too.
        String before = System.setProperty(JDK_TICKETS, "false");
        try {
            SslContext context = build(own, settings, trusted, false);
            context.sessionContext().setSessionCacheSize(CACHED_SESSIONS);
            return context;
        } finally {
            System.setProperty(JDK_TICKETS, before == null ? "true" : before);
        }
    }

    private static SslContext build(
            KeyMaterial own, TlsSettings settings, List<X509Certificate> trusted, boolean boring) {
        TlsAlgorithms offered = settings.algorithms();
        try {
            SslContextBuilder builder = SslContextBuilder.forServer(own.key(), own.chain())
                    .sslProvider(boring ? SslProvider.OPENSSL : SslProvider.JDK)
                    .protocols(offered.versions())
                    .ciphers(offered.enabledCiphers());
            if (settings.requireClient()) {
                builder.clientAuth(ClientAuth.REQUIRE).trustManager(new CaBundle(trusted).trustManager());
            }
            return builder.build();
        } catch (SSLException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the certificate " + settings.certificate() + " and the key " + settings.key() + " cannot be used: "
                            + e.getMessage(),
                    e);
        }
    }
}
