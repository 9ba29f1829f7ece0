package org.rmqtt.tools.x509;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.RuntimeOperatorException;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.PKCSException;

/** Reads a certificate signing request (RFC 2986). Its subject and extensions are ignored, because the requester chooses them. */
public final class SigningRequest {
    private static final String EXPECTED = "a correctly signed certificate signing request";

    private SigningRequest() {}

    /**
     * The public key of a request in PEM or DER.
     *
     * @throws IllegalArgumentException if the request is not signed with that key, or the key is of an unsupported kind
     */
    public static PublicKey readKey(Path file) throws IOException {
        PKCS10CertificationRequest request =
                Pem.read(file, "(?:NEW )?CERTIFICATE REQUEST", EXPECTED, PKCS10CertificationRequest::new);
        SubjectPublicKeyInfo info = request.getSubjectPublicKeyInfo();
        try {
            PublicKey key = KeyKind.of(info).decode(info.getEncoded());
            if (request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key))) {
                return key;
            }
        } catch (GeneralSecurityException | OperatorCreationException | PKCSException | RuntimeOperatorException e) {
            throw new IllegalArgumentException(file + " is not " + EXPECTED + ": " + e.getMessage(), e);
        }
        throw new IllegalArgumentException(file + " is not " + EXPECTED);
    }
}
