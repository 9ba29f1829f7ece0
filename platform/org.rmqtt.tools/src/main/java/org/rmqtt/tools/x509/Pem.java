package org.rmqtt.tools.x509;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.support.toml.FileText;

/** Encodes and reads PEM files. A file with other content causes an {@link IllegalArgumentException} that names it. */
public final class Pem {
    /** A listener reads no larger CRL. */
    private static final int MAX_BYTES = 16 << 20;

    private Pem() {}

    /** The text of a certificate file. */
    public static String of(X509Certificate certificate) throws GeneralSecurityException {
        return encode("CERTIFICATE", certificate.getEncoded());
    }

    /** The text of a CRL file. */
    public static String of(X509CRL list) throws GeneralSecurityException {
        return encode("X509 CRL", list.getEncoded());
    }

    /** The text of an unencrypted PKCS#8 file. */
    public static String of(PrivateKey key) {
        return encode("PRIVATE KEY", key.getEncoded());
    }

    private static String encode(String label, byte[] der) {
        String lines = Base64.getMimeEncoder(64, "\n".getBytes(US_ASCII)).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    }

    /** The first certificate of a file. */
    public static X509Certificate readCertificate(Path file) throws IOException {
        return read(file, "CERTIFICATE", "a certificate", Pem::parseCertificate);
    }

    /** The first CRL of a file. */
    public static X509CRL readCrl(Path file) throws IOException {
        return read(file, "X509 CRL", "a CRL", Pem::parseCrl);
    }

    /** Whether a file has a key that needs a password. */
    public static boolean isEncrypted(Path file) throws IOException {
        return FileText.of(content(file)).text().contains("ENCRYPTED");
    }

    private static byte[] content(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(MAX_BYTES);
        }
    }

    static X509Certificate parseCertificate(byte[] der) throws GeneralSecurityException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
    }

    static X509CRL parseCrl(byte[] der) throws GeneralSecurityException {
        return (X509CRL) CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(der));
    }

    interface Parser<T> {
        T parse(byte[] der) throws GeneralSecurityException, IOException;
    }

    /** Parses the first block whose label matches a regular expression, or else the whole file as DER. */
    static <T> T read(Path file, String label, String expected, Parser<T> parser) throws IOException {
        byte[] content = content(file);
        Matcher block = Pattern.compile("-----BEGIN " + label + "-----([^-]*)-----END ")
                .matcher(FileText.of(content).text());
        try {
            return parser.parse(block.find() ? Base64.getMimeDecoder().decode(block.group(1)) : content);
        } catch (GeneralSecurityException | IOException | RuntimeException e) {
            throw new IllegalArgumentException(file + " is not " + expected, e);
        }
    }
}
