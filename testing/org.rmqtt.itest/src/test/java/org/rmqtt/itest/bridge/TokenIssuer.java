package org.rmqtt.itest.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Base64;

/** An OAuth identity provider that issues signed tokens for the audience {@code kafka}. */
final class TokenIssuer {
    private final KeyPair keys = KeyPairGenerator.getInstance("RSA").generateKeyPair();

    TokenIssuer() throws GeneralSecurityException {}

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String json(String singleQuoted) {
        return singleQuoted.replace('\'', '"');
    }

    String jwks() {
        return json("{'keys':[{'kty':'RSA','kid':'k','e':'AQAB','n':'%s'}]}")
                .formatted(encode(((RSAPublicKey) keys.getPublic()).getModulus().toByteArray()));
    }

    /** Serves the token endpoint for one pair of client credentials. */
    HttpServer serve(String credentials) throws IOException, GeneralSecurityException {
        long now = Instant.now().getEpochSecond();
        String signed = encode(json("{'alg':'RS256','kid':'k'}").getBytes(UTF_8)) + "."
                + encode(json("{'sub':'bridge','iss':'idp','aud':'kafka','iat':%d,'exp':%d}")
                        .formatted(now, now + 3600)
                        .getBytes(UTF_8));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(keys.getPrivate());
        signature.update(signed.getBytes(UTF_8));
        byte[] answer = json("{'access_token':'%s.%s'}")
                .formatted(signed, encode(signature.sign()))
                .getBytes(UTF_8);
        String expected = "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(
                        expected.equals(exchange.getRequestHeaders().getFirst("Authorization")) ? 200 : 401,
                        answer.length);
                exchange.getResponseBody().write(answer);
            }
        });
        server.start();
        return server;
    }
}
