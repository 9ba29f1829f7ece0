package org.rmqtt.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The content of the file that listeners read. The plug-in, {@code rmqttd init} or an operator has written it. */
record InstalledCertificate(String pem, X509Certificate certificate) {
    private static final int MAX_BYTES = 64 * 1024;

    /** Empty unless the file has a certificate and a key. */
    static Optional<InstalledCertificate> read(Path file) {
        try {
            String pem =
                    Files.isRegularFile(file) && Files.size(file) <= MAX_BYTES ? Files.readString(file, UTF_8) : "";
            return pem.contains("PRIVATE KEY-----")
                    ? Optional.of(new InstalledCertificate(pem, AcmeState.certificate(pem)))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            // it will be overwritten
            return Optional.empty();
        }
    }

    static boolean isExpired(X509Certificate certificate, Instant now) {
        return now.isAfter(certificate.getNotAfter().toInstant());
    }

    /** Whether the CA of a state's certificate has issued this one later, for the configured hosts. */
    boolean renews(AcmeState state, AcmeSettings settings) {
        if (!state.request().endsWith(" from " + settings.directory())) {
            return false;
        }
        X509Certificate stored = state.certificate();
        return certificate
                        .getNotBefore()
                        .toInstant()
                        .isAfter(stored.getNotBefore().toInstant())
                && authority(certificate).equals(authority(stored))
                && hosts().equals(settings.hosts());
    }

    /** The intermediates of one organization differ only in their common names. */
    private static String authority(X509Certificate certificate) {
        String issuer = certificate.getIssuerX500Principal().getName();
        return issuer.replaceFirst("^CN=[^,]*,(?=(?:.*,)?O=)", "");
    }

    private List<String> hosts() {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .map(name -> String.valueOf(name.get(1)).toLowerCase(Locale.ROOT))
                            .sorted()
                            .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }

    @Override
    public String toString() {
        return "certificate " + certificate.getSerialNumber();
    }
}
