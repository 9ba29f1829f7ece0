package org.rmqtt.tools.x509;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Reads a certificate signing request (RFC 2986). Its subject and extensions are ignored, because the requester chooses them. */
public final class SigningRequest {
    private static final int MIN_RSA_BITS = 2048;
    private static final Map<String, String> KEYS =
            Map.of("1.2.840.113549.1.1.1", "RSA", "1.2.840.10045.2.1", "EC", "1.3.101.112", "Ed25519");
    private static final Map<String, String> SIGNATURES = Map.of(
            "1.2.840.113549.1.1.11", "SHA256withRSA",
            "1.2.840.113549.1.1.12", "SHA384withRSA",
            "1.2.840.113549.1.1.13", "SHA512withRSA",
            "1.2.840.10045.4.3.2", "SHA256withECDSA",
            "1.2.840.10045.4.3.3", "SHA384withECDSA",
            "1.2.840.10045.4.3.4", "SHA512withECDSA",
            "1.3.101.112", "Ed25519");

    private SigningRequest() {}

    /**
     * The public key of a request in PEM or DER.
     *
     * @throws IllegalArgumentException if the request is not signed with that key, or the key is weak
     */
    public static PublicKey readKey(Path file) throws IOException {
        PublicKey key = Pem.read(
                file,
                "(?:NEW )?CERTIFICATE REQUEST",
                "a correctly signed certificate signing request (RSA or ECDSA with SHA-2, or Ed25519)",
                SigningRequest::verifiedKey);
        if (key instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() < MIN_RSA_BITS) {
            throw new IllegalArgumentException(file + " has an RSA key of fewer than " + MIN_RSA_BITS + " bits");
        }
        return key;
    }

    private static PublicKey verifiedKey(byte[] der) throws GeneralSecurityException {
        List<byte[]> request = Der.parts(der);
        byte[] keyInfo = Der.parts(request.get(0)).get(2);
        PublicKey key = KeyFactory.getInstance(
                        algorithm(KEYS, Der.parts(keyInfo).get(0)))
                .generatePublic(new X509EncodedKeySpec(keyInfo));
        Signature verifier = Signature.getInstance(algorithm(SIGNATURES, request.get(1)));
        verifier.initVerify(key);
        verifier.update(request.get(0));
        byte[] bits = Der.content(request.get(2));
        if (!verifier.verify(bits, 1, bits.length - 1)) {
            throw new SignatureException("wrong signature");
        }
        return key;
    }

    private static String algorithm(Map<String, String> known, byte[] identifier) throws NoSuchAlgorithmException {
        byte[] oid = Der.parts(identifier).get(0);
        return known.entrySet().stream()
                .filter(each -> Arrays.equals(Der.oid(each.getKey()), oid))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElseThrow(NoSuchAlgorithmException::new);
    }
}
