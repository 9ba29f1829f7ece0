package org.rmqtt.tools.x509;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.rmqtt.api.tls.KeyMaterial;

/**
 * A root CA (RFC 5280). A new one uses RSA 2048 with SHA-256, because many devices support nothing else. Those of earlier releases may
 * use P-256.
 */
public final class LocalCa {
    /** Apple's clients reject a server certificate that is valid for more than 825 days, including the backdating. */
    public static final int DEFAULT_DAYS = 820;

    private static final int CA_DAYS = 3650;
    private static final int SERIAL_BITS = 120;

    /** For devices whose clock is behind. */
    private static final Duration BACKDATING = Duration.ofDays(1);

    private static final X500Principal ECDSA_SUBJECT = new X500Principal("CN=RMQTT broker ECDSA");
    private static final SecureRandom RANDOM = new SecureRandom();

    private final X509Certificate certificate;
    private final PrivateKey key;
    private final KeyKind kind;

    private LocalCa(X509Certificate certificate, PrivateKey key) {
        this.certificate = certificate;
        this.key = key;
        kind = KeyKind.of(certificate.getPublicKey());
    }

    /** A new CA. */
    public static LocalCa create() throws GeneralSecurityException, IOException {
        KeyPair keys = KeyKind.RSA.generate();
        X500Name name = encoded(new X500Principal("CN=RMQTT local CA"));
        Instant end = Instant.now().minus(BACKDATING).plus(Duration.ofDays(CA_DAYS));
        X509v3CertificateBuilder builder = builder(name, end, name, keys.getPublic(), Extensions.ofCa());
        return new LocalCa(
                Pem.parseCertificate(
                        builder.build(signer(KeyKind.RSA, keys.getPrivate())).getEncoded()),
                keys.getPrivate());
    }

    /**
     * Reads an existing CA.
     *
     * @throws IllegalArgumentException if the files do not belong together, or the CA has expired
     */
    public static LocalCa read(Path certificateFile, Path keyFile) throws IOException {
        X509Certificate certificate = Pem.readCertificate(certificateFile);
        KeyMaterial pair = KeyMaterial.read(certificateFile, keyFile, "");
        if (!pair.chain().get(0).equals(certificate)) {
            throw new IllegalArgumentException(
                    keyFile + " is not the key of the first certificate in " + certificateFile);
        }
        LocalCa ca = new LocalCa(certificate, pair.key());
        if (ca.expiry().isBefore(Instant.now())) {
            throw new IllegalArgumentException("the CA in " + certificateFile + " expired at " + ca.expiry());
        }
        return ca;
    }

    /** Whether a certificate is for a TLS client. */
    public static boolean isForDevice(X509Certificate issued) throws CertificateParsingException {
        List<String> usages = issued.getExtendedKeyUsage();
        return usages != null && usages.contains(KeyPurposeId.id_kp_clientAuth.getId());
    }

    /** The CA's own certificate. */
    public X509Certificate certificate() {
        return certificate;
    }

    /** The CA's private key. */
    public PrivateKey key() {
        return key;
    }

    /** A key pair for a server or a device. The devices of a P-256 CA may support no other algorithm. */
    public KeyPair newKeys() throws GeneralSecurityException {
        return (kind == KeyKind.P256 ? KeyKind.P256 : KeyKind.RSA).generate();
    }

    /** A certificate that only a server can use, for these host names and addresses. */
    public X509Certificate issueServer(List<String> hosts, PublicKey publicKey, int days)
            throws GeneralSecurityException, IOException {
        KeyKind.requireForServer(publicKey);
        return issue(encoded(new X500Principal("CN=RMQTT broker")), publicKey, days, Extensions.ofServer(hosts));
    }

    /** A key pair for {@link #issueEcdsa}. */
    public static KeyPair newEcdsaKeys() throws GeneralSecurityException {
        return KeyKind.P256.generate();
    }

    /** The second certificate of a server whose first one has an RSA key. */
    public X509Certificate issueEcdsa(List<String> hosts, PublicKey publicKey, int days)
            throws GeneralSecurityException, IOException {
        return issue(encoded(ECDSA_SUBJECT), publicKey, days, Extensions.ofServer(hosts));
    }

    /** Whether a certificate is from {@link #issueEcdsa}. */
    public static boolean isSecondOfServer(X509Certificate issued) throws CertificateParsingException {
        return issued.getSubjectX500Principal().equals(ECDSA_SUBJECT) && !isForDevice(issued);
    }

    /** A certificate that only a client can use, with exactly this common name. */
    public X509Certificate issueDevice(String name, PublicKey publicKey, int days)
            throws GeneralSecurityException, IOException {
        KeyKind.requireForDevice(publicKey);
        X500Name subject = new X500Name(new RDN[] {new RDN(BCStyle.CN, new DERUTF8String(name))});
        return issue(subject, publicKey, days, Extensions.ofDevice());
    }

    private X509Certificate issue(X500Name subject, PublicKey publicKey, int days, List<Extension> profile)
            throws GeneralSecurityException, IOException {
        Instant now = Instant.now();
        Instant start = certificate.getNotBefore().toInstant();
        if (now.isBefore(start)) {
            throw new IllegalArgumentException(
                    "the CA is not valid before " + start + ", but the time is " + now + "; check the clock");
        }
        Instant end = Collections.min(List.of(now.plus(Duration.ofDays(days)), expiry()));
        return Pem.parseCertificate(
                builder(encoded(certificate.getSubjectX500Principal()), end, subject, publicKey, profile)
                        .addExtension(Extensions.authorityKeyId(certificate))
                        .build(signer(kind, key))
                        .getEncoded());
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, Instant end, X500Name subject, PublicKey publicKey, List<Extension> profile)
            throws GeneralSecurityException, IOException {
        BigInteger serial = new BigInteger(SERIAL_BITS, RANDOM).setBit(SERIAL_BITS - 1);
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                issuer, serial, Date.from(Instant.now().minus(BACKDATING)), Date.from(end), subject, publicKey);
        for (Extension extension : profile) {
            builder.addExtension(extension);
        }
        return builder.addExtension(Extensions.subjectKeyId(publicKey));
    }

    /** Keeps the string types of a name, because small TLS libraries compare names byte by byte. */
    private static X500Name encoded(X500Principal name) {
        return X500Name.getInstance(name.getEncoded());
    }

    /** The first CRL, which revokes nothing. */
    public X509CRL emptyCrl() throws GeneralSecurityException, IOException {
        return crl(BigInteger.ONE, Map.of());
    }

    /**
     * The successor of a CRL, with these serial numbers added. Its number follows the clock, so that it also supersedes the CRLs that a
     * restored directory has forgotten.
     */
    public X509CRL revoke(X509CRL previous, List<BigInteger> serials) throws GeneralSecurityException, IOException {
        Map<BigInteger, Instant> revoked = new TreeMap<>();
        serials.forEach(serial -> revoked.put(serial, Instant.now()));
        for (X509CRLEntry entry :
                Objects.<Set<? extends X509CRLEntry>>requireNonNullElse(previous.getRevokedCertificates(), Set.of())) {
            revoked.put(entry.getSerialNumber(), entry.getRevocationDate().toInstant());
        }
        return crl(
                Extensions.crlNumberOf(previous)
                        .add(BigInteger.ONE)
                        .max(BigInteger.valueOf(System.currentTimeMillis())),
                revoked);
    }

    /** The CRL with the higher number, or its successor if the other one has further revocations. */
    public X509CRL merge(X509CRL one, X509CRL other) throws GeneralSecurityException, IOException {
        if (Extensions.crlNumberOf(other).compareTo(Extensions.crlNumberOf(one)) > 0) {
            return merge(other, one);
        }
        List<BigInteger> missing =
                Objects.<Set<? extends X509CRLEntry>>requireNonNullElse(other.getRevokedCertificates(), Set.of())
                        .stream()
                        .map(X509CRLEntry::getSerialNumber)
                        .filter(serial -> one.getRevokedCertificate(serial) == null)
                        .toList();
        return missing.isEmpty() ? one : revoke(one, missing);
    }

    /** It is valid as long as the CA, since nothing would reissue it periodically. */
    private X509CRL crl(BigInteger number, Map<BigInteger, Instant> revoked)
            throws GeneralSecurityException, IOException {
        X509v2CRLBuilder builder = new JcaX509v2CRLBuilder(certificate, Date.from(Instant.now()))
                .setNextUpdate(certificate.getNotAfter())
                .addExtension(Extensions.authorityKeyId(certificate))
                .addExtension(Extension.cRLNumber, false, new CRLNumber(number));
        revoked.forEach((serial, time) -> builder.addCRLEntry(serial, Date.from(time), CRLReason.unspecified));
        return Pem.parseCrl(builder.build(signer(kind, key)).getEncoded());
    }

    private Instant expiry() {
        return certificate.getNotAfter().toInstant();
    }

    private static ContentSigner signer(KeyKind kind, PrivateKey key) throws GeneralSecurityException {
        try {
            return new JcaContentSignerBuilder(kind.signature()).build(key);
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
    }
}
