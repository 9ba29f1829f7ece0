package org.rmqtt.transport.tls;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.rmqtt.api.connection.ClientCertificate;
import org.rmqtt.api.tls.SubjectNames;

/** Reads the identity of a client from its TLS session. Stateless. */
public final class ClientCertificates {
    private ClientCertificates() {}

    /** The chain that the client has shown; empty if there is none. */
    public static List<X509Certificate> chain(SSLSession session) {
        try {
            return Arrays.stream(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        }
    }

    /** The identity in a certificate. */
    public static ClientCertificate of(X509Certificate certificate, boolean withDetails) {
        String subject = certificate.getSubjectX500Principal().getName(X500Principal.RFC2253);
        return new ClientCertificate(
                SubjectNames.commonName(certificate.getSubjectX500Principal()),
                subject,
                SubjectNames.of(certificate.getSubjectX500Principal()),
                withDetails ? details(certificate) : Map.of(),
                fingerprint(certificate));
    }

    private static String fingerprint(X509Certificate certificate) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot hash a client certificate", e);
        }
    }

    private static Map<String, String> details(X509Certificate certificate) {
        Map<String, String> details = new LinkedHashMap<>();
        details.put("serial", certificate.getSerialNumber().toString(16));
        details.put("issuer", certificate.getIssuerX500Principal().getName(X500Principal.RFC2253));
        details.put("notBefore", certificate.getNotBefore().toInstant().toString());
        details.put("notAfter", certificate.getNotAfter().toInstant().toString());
        return details;
    }
}
