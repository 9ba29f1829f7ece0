package org.rmqtt.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.OctetSequenceJsonWebKey;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.keys.HmacKey;
import org.jose4j.lang.JoseException;

/** Reads the keys that signatures are checked with. An {@link IllegalArgumentException} says what is wrong, and quotes no key. */
final class KeyFormats {
    private static final Pattern PEM =
            Pattern.compile("-----BEGIN (PUBLIC KEY|RSA PUBLIC KEY|CERTIFICATE)-----([^-]+)-----END");

    /** What stands before an RSA key of PKCS#1 to make it one of X.509, with the two lengths. */
    private static final String RSA_HEAD = "3082%04x300d06092a864886f70d01010105000382%04x00";

    /** The secrets that RMQTT, EMQX, jwt.io and our configuration files have published as examples. */
    private static final Set<String> EXAMPLE_SECRETS = Set.of(
            "secret",
            "change-me",
            "rmqttsecret",
            "cm1xdHRzZWNyZXQ=",
            "emqxsecret",
            "your-256-bit-secret",
            "a-string-secret-at-least-256-bits-long",
            "32 random characters or more");

    private KeyFormats() {}

    static List<JsonWebKey> secret(String text, boolean isBase64) {
        return List.of(new OctetSequenceJsonWebKey(new HmacKey(usableSecret(text, isBase64))));
    }

    static byte[] usableSecret(String text, boolean isBase64) {
        byte[] secret = secretBytes(text, isBase64);
        if (EXAMPLE_SECRETS.contains(new String(secret, UTF_8)) || text.matches("\\$\\{\\w+}")) {
            throw new IllegalArgumentException(
                    "hmac_secret is a published example or a variable's name, with which anyone can sign a token;"
                            + " generate a secret with: openssl rand -hex 32");
        }
        return secret;
    }

    static byte[] secretBytes(String text, boolean isBase64) {
        if (isBase64 ? text.isBlank() : text.isEmpty()) {
            throw new IllegalArgumentException(
                    "no verification key is configured: set hmac_secret, public_key with encrypt, or jwks");
        }
        try {
            return isBase64
                    ? Base64.getDecoder().decode(text.strip().replace('-', '+').replace('_', '/'))
                    : text.getBytes(UTF_8);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("hmac_secret is not valid Base64", e);
        }
    }

    /** A key set; a secret that anybody can fetch is none, so it counts only from a file. */
    static List<JsonWebKey> set(String json, boolean withSecrets) {
        try {
            List<JsonWebKey> keys = new JsonWebKeySet(json)
                    .getJsonWebKeys().stream()
                            .filter(key ->
                                    !"enc".equals(key.getUse()) && (withSecrets || key instanceof PublicJsonWebKey))
                            .toList();
            if (keys.isEmpty()) {
                throw new IllegalArgumentException("the key set contains no signature key");
            }
            return keys;
        } catch (JoseException | ClassCastException e) {
            throw new IllegalArgumentException("not a valid JSON Web Key Set", e);
        }
    }

    static List<JsonWebKey> pem(String text) {
        List<JsonWebKey> keys = new ArrayList<>();
        for (Matcher block = PEM.matcher(text); block.find(); ) {
            byte[] der = Base64.getMimeDecoder().decode(block.group(2));
            try {
                keys.add(JsonWebKey.Factory.newJwk(
                        switch (block.group(1)) {
                            case "CERTIFICATE" ->
                                CertificateFactory.getInstance("X.509")
                                        .generateCertificate(new ByteArrayInputStream(der))
                                        .getPublicKey();
                            case "RSA PUBLIC KEY" ->
                                publicKey(HexFormat.of()
                                        .parseHex(RSA_HEAD.formatted(der.length + 20, der.length + 1)
                                                + HexFormat.of().formatHex(der)));
                            default -> publicKey(der);
                        }));
            } catch (GeneralSecurityException | JoseException e) {
                throw new IllegalArgumentException(
                        "PEM block " + (keys.size() + 1) + " has no RSA, EC or EdDSA key", e);
            }
        }
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("no PUBLIC KEY or CERTIFICATE block in PEM format was found");
        }
        return keys;
    }

    private static PublicKey publicKey(byte[] der) throws GeneralSecurityException {
        InvalidKeySpecException last = null;
        for (String family : List.of("RSA", "EC", "EdDSA")) {
            try {
                return KeyFactory.getInstance(family).generatePublic(new X509EncodedKeySpec(der));
            } catch (InvalidKeySpecException e) {
                last = e;
            }
        }
        throw last;
    }
}
