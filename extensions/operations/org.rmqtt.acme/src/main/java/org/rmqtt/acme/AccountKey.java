package org.rmqtt.acme;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import org.shredzone.acme4j.toolbox.AcmeUtils;
import org.shredzone.acme4j.toolbox.JoseUtils;

/** The P-256 key pair that identifies the cluster's account at the CA. */
record AccountKey(KeyPair keys) {
    static AccountKey create() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return new AccountKey(generator.generateKeyPair());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("failed to generate the account key", e);
        }
    }

    static AccountKey parse(String text) {
        String[] parts = text.split(" ", 2);
        Base64.Decoder base64 = Base64.getDecoder();
        try {
            KeyFactory factory = KeyFactory.getInstance("EC");
            return new AccountKey(new KeyPair(
                    factory.generatePublic(new X509EncodedKeySpec(base64.decode(parts[0]))),
                    factory.generatePrivate(new PKCS8EncodedKeySpec(base64.decode(parts[1])))));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("the account key is invalid", e);
        }
    }

    String encode() {
        Base64.Encoder base64 = Base64.getEncoder();
        return base64.encodeToString(keys.getPublic().getEncoded()) + " "
                + base64.encodeToString(keys.getPrivate().getEncoded());
    }

    /** The response to a challenge (RFC 8555, section 8.1). It is no secret, and helps no other account. */
    String keyAuthorization(String token) {
        return token + "." + AcmeUtils.base64UrlEncode(JoseUtils.thumbprint(keys.getPublic()));
    }
}
