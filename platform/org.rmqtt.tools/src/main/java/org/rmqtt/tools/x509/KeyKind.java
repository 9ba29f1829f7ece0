package org.rmqtt.tools.x509;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/** The kinds of key with which a listener works. */
enum KeyKind {
    RSA("RSA", PKCSObjectIdentifiers.rsaEncryption, "RSA", "SHA256withRSA"),
    P256("P-256", SECObjectIdentifiers.secp256r1, "EC", "SHA256withECDSA"),
    P384("P-384", SECObjectIdentifiers.secp384r1, "EC", "SHA384withECDSA"),
    P521("P-521", SECObjectIdentifiers.secp521r1, "EC", "SHA512withECDSA"),
    ED25519("Ed25519", new ASN1ObjectIdentifier("1.3.101.112"), "Ed25519", "Ed25519");

    private static final int MIN_RSA_BITS = 2048;
    private static final int MAX_RSA_BITS = 8192;

    /** BoringSSL's limit. */
    private static final int MAX_EXPONENT_BITS = 33;

    private final String label;
    private final String oid;
    private final String algorithm;
    private final String signature;

    KeyKind(String label, ASN1ObjectIdentifier oid, String algorithm, String signature) {
        this.label = label;
        this.oid = oid.getId();
        this.algorithm = algorithm;
        this.signature = signature;
    }

    /** @throws IllegalArgumentException for any other kind of key */
    static KeyKind of(PublicKey key) {
        return of(SubjectPublicKeyInfo.getInstance(key.getEncoded()));
    }

    static KeyKind of(SubjectPublicKeyInfo key) {
        AlgorithmIdentifier type = key.getAlgorithm();
        String id = type.getAlgorithm().equals(X9ObjectIdentifiers.id_ecPublicKey)
                        && type.getParameters() instanceof ASN1ObjectIdentifier curve
                ? curve.getId()
                : type.getAlgorithm().getId();
        return Stream.of(values())
                .filter(kind -> kind.oid.equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the key type " + id
                        + " is not supported; use RSA, or ECDSA with the named curve P-256 or P-384"));
    }

    /** Refuses a key with which a server could not run. */
    static void requireForServer(PublicKey key) {
        if (of(key) == RSA) {
            weakness((RSAPublicKey) key).ifPresent(problem -> {
                throw new IllegalArgumentException("the RSA key has " + problem);
            });
        }
    }

    /** Refuses a key with which a client could not connect. BoringSSL requests no signatures with P-521 or Ed25519. */
    static void requireForDevice(PublicKey key) {
        requireForServer(key);
        KeyKind kind = of(key);
        if (kind == P521 || kind == ED25519) {
            throw new IllegalArgumentException("listeners refuse client certificates with " + kind.label
                    + " keys; give the device an RSA, P-256 or P-384 key");
        }
    }

    private static Optional<String> weakness(RSAPublicKey key) {
        int bits = key.getModulus().bitLength();
        BigInteger exponent = key.getPublicExponent();
        if (bits < MIN_RSA_BITS) {
            return Optional.of("fewer than " + MIN_RSA_BITS + " bits");
        } else if (bits > MAX_RSA_BITS) {
            return Optional.of("more than " + MAX_RSA_BITS + " bits");
        }
        return exponent.bitLength() > MAX_EXPONENT_BITS || !exponent.testBit(0)
                ? Optional.of("a public exponent that listeners refuse; use 65537")
                : Optional.empty();
    }

    /** The JCA name of the signature algorithm that a CA with such a key uses. */
    String signature() {
        return signature;
    }

    PublicKey decode(byte[] subjectPublicKeyInfo) throws GeneralSecurityException {
        return KeyFactory.getInstance(algorithm).generatePublic(new X509EncodedKeySpec(subjectPublicKeyInfo));
    }

    KeyPair generate() throws GeneralSecurityException {
        AlgorithmParameterSpec parameters = switch (this) {
            case RSA -> new RSAKeyGenParameterSpec(MIN_RSA_BITS, RSAKeyGenParameterSpec.F4);
            case ED25519 -> NamedParameterSpec.ED25519;
            default -> new ECGenParameterSpec(oid);
        };
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(parameters);
        return generator.generateKeyPair();
    }
}
