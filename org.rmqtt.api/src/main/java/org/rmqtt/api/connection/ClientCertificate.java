package org.rmqtt.api.connection;

import java.util.Map;

/**
 * The identity in a client's TLS certificate.
 *
 * @param commonName the CN of the subject, or null
 * @param subjectDn the subject's distinguished name in RFC 2253 form
 * @param subject the same as RMQTT writes it, {@code C=DE, O=Example, CN=device-7}: the user name with {@code
 *     cert_subject_dn_as_username}. Values are not escaped
 * @param details further facts by name (serial, issuer, validity) if the listener has {@code collect_cert_info}; else
 *     empty
 * @param spiffeId the SPIFFE ID, such as {@code spiffe://example.org/device/7}; null unless that is the only URI among the subject
 *     alternative names
 * @param fingerprint the SHA-256 hash of the certificate in lower-case hex, or null if it is not known
 */
public record ClientCertificate(
        String commonName,
        String subjectDn,
        String subject,
        Map<String, String> details,
        String spiffeId,
        String fingerprint) {
    /** The details are copied. */
    public ClientCertificate {
        details = Map.copyOf(details);
    }

    /** Without a SPIFFE ID and a fingerprint. */
    public ClientCertificate(String commonName, String subjectDn, String subject, Map<String, String> details) {
        this(commonName, subjectDn, subject, details, null, null);
    }

    /** With the same text as {@code subject} and {@code subjectDn}. */
    public ClientCertificate(String commonName, String subjectDn, Map<String, String> details) {
        this(commonName, subjectDn, subjectDn, details);
    }
}
