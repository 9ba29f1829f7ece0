package org.rmqtt.support.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import org.rmqtt.support.toml.FileText;

/** The file with the certificate and the key that {@code rmqtt-acme} renews. The plug-in decides at its start whether it can use them. */
final class AcmeFile {
    static final String SETTINGS_ENTRY = Manifest.PLUGIN_CONFIG + "rmqtt-acme.toml";

    private static final int MAX_BYTES = 64 * 1024;

    private AcmeFile() {}

    /** The path that the plug-in's settings give it, which may be relative to the configuration directory. */
    static Path path(byte[] settings) {
        return NodeSettings.value(FileText.of(settings).text(), "file")
                .flatMap(NodeSettings::toPath)
                .orElse(Path.of("acme.pem"));
    }

    /** Whether a file has a certificate that was issued after the archived one. */
    static boolean isNewer(Path file, byte[] archived) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file) || Files.size(file) > MAX_BYTES) {
            return false;
        }
        Instant before = issued(archived).orElse(Instant.MIN);
        return issued(Files.readAllBytes(file)).filter(before::isBefore).isPresent();
    }

    private static Optional<Instant> issued(byte[] pem) {
        if (!new String(pem, ISO_8859_1).contains("PRIVATE KEY-----")) {
            return Optional.empty();
        }
        try {
            X509Certificate certificate = (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem));
            return Optional.of(certificate.getNotBefore().toInstant());
        } catch (CertificateException e) {
            return Optional.empty();
        }
    }
}
