package org.rmqtt.tools.cert;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.rmqtt.tools.x509.LocalCa;

/** A certificate of the CA, with the name by which the commands know it. */
record Issued(String name, X509Certificate certificate) {
    boolean isDevice() {
        try {
            return LocalCa.isForDevice(certificate);
        } catch (CertificateParsingException e) {
            throw damaged(e);
        }
    }

    /** Whether this is the second certificate of a server. */
    boolean isEcdsa() {
        try {
            return LocalCa.isSecondOfServer(certificate);
        } catch (CertificateParsingException e) {
            throw damaged(e);
        }
    }

    /** As {@code cert list} shows it. */
    String kind() {
        if (isDevice()) {
            return "device";
        }
        return isEcdsa() ? "ecdsa" : "server";
    }

    /** The host names and addresses of a server. The first one is for clients. */
    List<String> hosts() {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .map(each -> each.get(1).toString())
                            .distinct()
                            .toList();
        } catch (CertificateParsingException e) {
            throw damaged(e);
        }
    }

    private IllegalArgumentException damaged(CertificateParsingException cause) {
        return new IllegalArgumentException("the certificate of " + name + " is damaged: " + cause.getMessage(), cause);
    }

    String serial() {
        return certificate.getSerialNumber().toString(16);
    }

    Instant expiry() {
        return certificate.getNotAfter().toInstant();
    }
}
