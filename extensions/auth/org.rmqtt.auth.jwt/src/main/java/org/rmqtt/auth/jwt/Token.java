package org.rmqtt.auth.jwt;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.ToNumberPolicy;
import com.google.gson.reflect.TypeToken;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;

/** A text that has the form of a signed token. Nothing of it gets into a message. For one thread at a time. */
final class Token {
    private static final Pattern FORM = Pattern.compile("[\\w-]++\\.[\\w-]++\\.[\\w-]*+");

    /** Numbers keep their text, so that a rule compares what the issuer wrote. */
    private static final Gson JSON = new GsonBuilder()
            .setStrictness(Strictness.STRICT)
            .setObjectToNumberStrategy(ToNumberPolicy.LAZILY_PARSED_NUMBER)
            .create();

    private static final TypeToken<Map<String, Object>> CLAIMS = new TypeToken<>() {};

    private final JsonWebSignature signature = new JsonWebSignature();
    private final String keyId;

    private Token(String text) throws JoseException {
        signature.setCompactSerialization(text);
        keyId = signature.getKeyIdHeaderValue();
    }

    /** Nothing for a password, or any other text. */
    static Optional<Token> of(String text) {
        try {
            return FORM.matcher(text).matches()
                    ? Optional.of(new Token(text)).filter(token -> token.signature.getAlgorithmHeaderValue() != null)
                    : Optional.empty();
        } catch (JoseException | RuntimeException e) {
            return Optional.empty();
        }
    }

    /** The key that has signed it, if it is one of these. */
    Optional<JsonWebKey> signer(List<JsonWebKey> keys) {
        return keys.stream().filter(this::isSignedBy).findFirst();
    }

    /** What it says, which counts once it has a {@linkplain #signer signer}. */
    Map<String, Object> claims() {
        String payload = signature.getUnverifiedPayload().strip();
        if (!payload.startsWith("{")) {
            throw new IllegalArgumentException("the claims are not a JSON object");
        }
        try {
            return JSON.fromJson(payload, CLAIMS);
        } catch (JsonParseException e) {
            throw new IllegalArgumentException("the claims are not a JSON object", e);
        }
    }

    /** The header chooses only within the family of the key: a public key is never taken for a secret, and "none" has no family. */
    private boolean isSignedBy(JsonWebKey key) {
        try {
            if (keyId != null && key.getKeyId() != null && !keyId.equals(key.getKeyId())
                    || !key.getKeyType().equals(signature.getKeyType())
                    || key.getAlgorithm() != null && !key.getAlgorithm().equals(signature.getAlgorithmHeaderValue())) {
                return false;
            }
            signature.setKey(key.getKey());
            // RMQTT takes secrets of any length
            signature.setDoKeyValidation(key instanceof PublicJsonWebKey);
            return signature.verifySignature();
        } catch (JoseException | RuntimeException e) {
            return false;
        }
    }
}
