package org.rmqtt.tools.x509;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import javax.security.auth.x500.X500Principal;

/** A root CA (RFC 5280). It uses RSA 2048 with SHA-256, because many devices support nothing else. */
public final class LocalCa {
    /** Apple's clients reject a server certificate that is valid for more than 825 days, including the backdating. */
    public static final int DEFAULT_DAYS = 820;

    private static final int CA_DAYS = 3650;
    private static final int SERIAL_BITS = 120;

    /** For devices whose clock is behind. */
    private static final Duration BACKDATING = Duration.ofDays(1);

    private static final byte[] SHA256_WITH_RSA = Der.sequence(Der.oid("1.2.840.113549.1.1.11"), Der.nullValue());
    private static final SecureRandom RANDOM = new SecureRandom();

    private final X509Certificate certificate;
    private final PrivateKey key;

    private LocalCa(X509Certificate certificate, PrivateKey key) {
        this.certificate = certificate;
        this.key = key;
    }

    /** A new CA. */
    public static LocalCa create() throws GeneralSecurityException {
        KeyPair keys = newKeys();
        X500Principal name = new X500Principal("CN=RMQTT local CA");
        Instant start = Instant.now().minus(BACKDATING);
        byte[] content = certificateContent(
                name, start, start.plus(Duration.ofDays(CA_DAYS)), name, keys.getPublic(), Extensions.ofCa());
        return new LocalCa(Pem.parseCertificate(sign(content, keys.getPrivate())), keys.getPrivate());
    }

    /**
     * Reads an existing CA.
     *
     * @throws IllegalArgumentException if the files do not belong together, or the CA has expired
     */
    public static LocalCa read(Path certificateFile, Path keyFile) throws IOException {
        X509Certificate certificate = Pem.readCertificate(certificateFile);
        PrivateKey key = Pem.readRsaKey(keyFile);
        if (!(certificate.getPublicKey() instanceof RSAKey publicKey
                && publicKey.getModulus().equals(((RSAKey) key).getModulus()))) {
            throw new IllegalArgumentException(keyFile + " is not the key of " + certificateFile);
        }
        LocalCa ca = new LocalCa(certificate, key);
        if (ca.expiry().isBefore(Instant.now())) {
            throw new IllegalArgumentException("the CA in " + certificateFile + " expired at " + ca.expiry());
        }
        return ca;
    }

    /** A key pair for a server or a device. */
    public static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        return generator.generateKeyPair();
    }

    /** Whether a certificate is for a TLS client. */
    public static boolean isForDevice(X509Certificate issued) throws CertificateParsingException {
        List<String> usages = issued.getExtendedKeyUsage();
        return usages != null && usages.contains(Extensions.CLIENT_AUTH);
    }

    /** The CA's own certificate. */
    public X509Certificate certificate() {
        return certificate;
    }

    /** The CA's private key. */
    public PrivateKey key() {
        return key;
    }

    /** A certificate that only a server can use, for these host names and addresses. */
    public X509Certificate issueServer(List<String> hosts, PublicKey publicKey, int days)
            throws GeneralSecurityException {
        return issue(new X500Principal("CN=RMQTT broker"), publicKey, days, Extensions.ofServer(hosts));
    }

    /** A certificate that only a client can use. The name must have none of the special characters of RFC 2253. */
    public X509Certificate issueDevice(String name, PublicKey publicKey, int days) throws GeneralSecurityException {
        return issue(new X500Principal("CN=" + name), publicKey, days, Extensions.ofDevice());
    }

    private X509Certificate issue(X500Principal subject, PublicKey publicKey, int days, List<byte[]> profile)
            throws GeneralSecurityException {
        Instant now = Instant.now();
        Instant start = now.minus(BACKDATING);
        Instant end = now.plus(Duration.ofDays(days));
        List<byte[]> extensions = new ArrayList<>(profile);
        extensions.add(Extensions.authorityKeyId(certificate.getPublicKey()));
        byte[] content = certificateContent(
                certificate.getSubjectX500Principal(),
                start,
                Collections.min(List.of(end, expiry())),
                subject,
                publicKey,
                extensions);
        return Pem.parseCertificate(sign(content, key));
    }

    private static byte[] certificateContent(
            X500Principal issuer,
            Instant start,
            Instant end,
            X500Principal subject,
            PublicKey publicKey,
            List<byte[]> profile)
            throws GeneralSecurityException {
        List<byte[]> extensions = new ArrayList<>(profile);
        extensions.add(Extensions.subjectKeyId(publicKey));
        return Der.sequence(
                Der.explicit(0, Der.integer(BigInteger.TWO)),
                Der.integer(new BigInteger(SERIAL_BITS, RANDOM).setBit(SERIAL_BITS - 1)),
                SHA256_WITH_RSA,
                issuer.getEncoded(),
                Der.sequence(Der.time(start), Der.time(end)),
                subject.getEncoded(),
                publicKey.getEncoded(),
                Der.explicit(3, Der.sequence(extensions)));
    }

    /** The first CRL, which revokes nothing. */
    public X509CRL emptyCrl() throws GeneralSecurityException {
        return crl(BigInteger.ONE, Map.of());
    }

    /** The successor of a CRL, with these serial numbers added. */
    public X509CRL revoke(X509CRL previous, List<BigInteger> serials) throws GeneralSecurityException {
        Map<BigInteger, Instant> revoked = new TreeMap<>();
        serials.forEach(serial -> revoked.put(serial, Instant.now()));
        for (X509CRLEntry entry :
                Objects.<Set<? extends X509CRLEntry>>requireNonNullElse(previous.getRevokedCertificates(), Set.of())) {
            revoked.put(entry.getSerialNumber(), entry.getRevocationDate().toInstant());
        }
        return crl(Extensions.crlNumberOf(previous).add(BigInteger.ONE), revoked);
    }

    /** It is valid as long as the CA, since nothing would reissue it periodically. */
    private X509CRL crl(BigInteger number, Map<BigInteger, Instant> revoked) throws GeneralSecurityException {
        List<byte[]> fields = new ArrayList<>(List.of(
                Der.integer(BigInteger.ONE),
                SHA256_WITH_RSA,
                certificate.getSubjectX500Principal().getEncoded(),
                Der.time(Instant.now()),
                Der.time(expiry())));
        if (!revoked.isEmpty()) {
            fields.add(Der.sequence(revoked.entrySet().stream()
                    .map(each -> Der.sequence(Der.integer(each.getKey()), Der.time(each.getValue())))
                    .toList()));
        }
        fields.add(Der.explicit(
                0, Der.sequence(Extensions.authorityKeyId(certificate.getPublicKey()), Extensions.crlNumber(number))));
        return Pem.parseCrl(sign(Der.sequence(fields), key));
    }

    private Instant expiry() {
        return certificate.getNotAfter().toInstant();
    }

    private static byte[] sign(byte[] content, PrivateKey key) throws GeneralSecurityException {
        Signature signer = Signature.getInstance("SHA256withRSA");
        signer.initSign(key);
        signer.update(content);
        return Der.sequence(content, SHA256_WITH_RSA, Der.bits(0, signer.sign()));
    }
}
