package org.rmqtt.core.client;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.ClientCertificate;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.security.ClientInfo;

/** The hashes by which the shared state names the owner of a session. They are stored, so their form stays. */
final class SessionIdentity {
    private SessionIdentity() {}

    /** The identity of an authenticated client; 0 if it is anonymous. */
    static long of(ClientInfo client) {
        return withUsername(client, client.verifiedUsername());
    }

    /** The identity that a client would have with a user name. The subject of a token outlasts user names. */
    static long withUsername(ClientInfo client, @Nullable String username) {
        Map<String, String> attributes = client.grant().attributes();
        if (attributes.containsKey("sub")) {
            return hash("sub\0" + attributes.getOrDefault("iss", "") + "\0" + attributes.get("sub"));
        }
        ClientCertificate certificate = client.connection().certificate();
        String user = username == null ? null : "user\0" + username;
        boolean isCertificateName =
                client.connection().policy().access().certificateName() != ConnectionPolicy.CertificateName.NONE;
        if (certificate == null || (user != null && isCertificateName)) {
            return user == null ? 0 : hash(user);
        }
        return hash("certificate\0" + certificate.subjectDn() + "\0" + user);
    }

    private static long hash(String identity) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(identity.getBytes(StandardCharsets.UTF_8));
            return ByteBuffer.wrap(digest).getLong() | 1;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
