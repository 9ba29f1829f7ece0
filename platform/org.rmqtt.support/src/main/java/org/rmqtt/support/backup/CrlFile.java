package org.rmqtt.support.backup;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The CRL files that {@code rmqttd cert} writes. */
final class CrlFile {
    static final String CA_ENTRY = Manifest.CONFIG + "ca.pem";

    /** Relative to the configuration directory: the published CRL, and the CA's own copy. */
    static final List<String> NAMES = List.of("crl.pem", "issued/.crl.pem");

    private CrlFile() {}

    /** Whether a file has a CRL of the archived CA with all archived revocations, and more. */
    static boolean revokesMore(Path file, byte[] archived, byte[] archivedCa) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            X509CRL present = (X509CRL) factory.generateCRL(in);
            present.verify(factory.generateCertificate(new ByteArrayInputStream(archivedCa))
                    .getPublicKey());
            Set<BigInteger> now = serials(present);
            Set<BigInteger> before = serials((X509CRL) factory.generateCRL(new ByteArrayInputStream(archived)));
            return now.size() > before.size() && now.containsAll(before);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static Set<BigInteger> serials(X509CRL list) {
        Set<? extends X509CRLEntry> entries = list.getRevokedCertificates();
        return entries == null
                ? Set.of()
                : entries.stream().map(X509CRLEntry::getSerialNumber).collect(Collectors.toSet());
    }
}
