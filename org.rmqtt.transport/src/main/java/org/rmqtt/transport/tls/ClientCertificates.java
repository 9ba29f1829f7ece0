package org.rmqtt.transport.tls;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.rmqtt.api.connection.ClientCertificate;
import org.rmqtt.api.tls.SubjectNames;

/** Reads the identity of a client from its TLS session. Stateless. */
public final class ClientCertificates {
    /** The type of a subject alternative name that is a URI (RFC 5280, section 4.2.1.6). */
    private static final Integer URI_NAME = 6;

    private static final Pattern SPIFFE_ID = Pattern.compile("spiffe://[^/].*", Pattern.CASE_INSENSITIVE);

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
                spiffeId(certificate),
                fingerprint(certificate));
    }

    private static String fingerprint(X509Certificate certificate) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot hash a client certificate", e);
        }
    }

    /** An X.509-SVID has exactly one URI. With several, the identity is ambiguous, so there is none. */
    private static String spiffeId(X509Certificate certificate) {
        try {
            List<String> uris = Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> name.getFirst().equals(URI_NAME))
                    .map(name -> name.get(1).toString())
                    .toList();
            return uris.size() == 1 && SPIFFE_ID.matcher(uris.getFirst()).matches() ? uris.getFirst() : null;
        } catch (CertificateParsingException e) {
            return null;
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
