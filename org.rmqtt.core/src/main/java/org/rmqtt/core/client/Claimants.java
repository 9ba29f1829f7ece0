package org.rmqtt.core.client;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import org.rmqtt.api.connection.ClientCertificate;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.state.Claimant;

/** Derives the {@link Claimant} of an authenticated client. */
final class Claimants {
    private Claimants() {}

    /** {@code mayInherit} says whether the client may have all subscriptions of the session. */
    static Claimant of(ClientInfo client, boolean mayInherit) {
        if (client.connection().isInner()) {
            return Claimant.NONE;
        }
        Claimant.Takeover takeover =
                switch (client.connection().policy().access().sessionTakeover()) {
                    case AUTHORIZED -> mayInherit ? Claimant.Takeover.INHERIT : Claimant.Takeover.DISCARD;
                    case REFUSE -> Claimant.Takeover.REFUSE;
                    case ANY -> Claimant.Takeover.SHARE;
                };
        return new Claimant(hash(identity(client)), takeover);
    }

    /** The subject of a token outlasts user names, which a token often does not vouch for. Hashes are stored, so the form stays. */
    private static String identity(ClientInfo client) {
        Map<String, String> attributes = client.grant().attributes();
        if (attributes.containsKey("sub")) {
            return "sub\0" + attributes.getOrDefault("iss", "") + "\0" + attributes.get("sub");
        }
        ClientCertificate certificate = client.connection().certificate();
        String user = client.username() == null ? null : "user\0" + client.username();
        // a name that is not taken from the certificate may be unverified
        return certificate == null || user != null && !client.claimsName()
                ? user
                : "certificate\0" + certificate.subjectDn() + "\0" + user;
    }

    private static long hash(String identity) {
        if (identity == null) {
            return 0;
        }
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256")
                                    .digest(identity.getBytes(StandardCharsets.UTF_8)))
                            .getLong()
                    | 1;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
