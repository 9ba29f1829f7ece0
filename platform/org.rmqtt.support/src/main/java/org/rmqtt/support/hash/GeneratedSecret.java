package org.rmqtt.support.hash;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;

/** A random password and its salted fast hash. It has too many bits to be guessed, so a slow hash would protect nothing. */
public final class GeneratedSecret {
    /** Only letters, so that no shell, URL or spreadsheet changes a secret. */
    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    /** 136 bits. */
    private static final int LENGTH = 24;
    /** The only length that Mosquitto 2.0 accepts. */
    private static final int SALT_BYTES = 12;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final String secret;
    private final String hash;

    public GeneratedSecret() {
        StringBuilder letters = new StringBuilder(LENGTH);
        RANDOM.ints(LENGTH, 0, ALPHABET.length()).forEach(index -> letters.append(ALPHABET.charAt(index)));
        secret = letters.toString();
        byte[] salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        Base64.Encoder base64 = Base64.getEncoder();
        hash = "$6$" + base64.encodeToString(salt) + "$"
                + base64.encodeToString(HashKind.saltedSha512(secret.getBytes(StandardCharsets.US_ASCII), salt));
    }

    public String secret() {
        return secret;
    }

    /** Of the kind {@link HashKind#SALTED_SHA512}. */
    public String hash() {
        return hash;
    }
}
