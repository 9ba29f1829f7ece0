package org.rmqtt.core.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.Pattern;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.ClientInfo;

/** Checks client ids and user names, which reach other clients through topics and events. */
final class ClientNames {
    private static final Pattern JWT = Pattern.compile("eyJ[\\w-]{8,}+\\.[\\w-]++\\.");

    private ClientNames() {}

    /** Why the names are invalid, or null. They may come from a CONNECT, a certificate, a token or a plug-in. */
    static @Nullable Refusal refusal(String clientId, @Nullable String username, ConnectionPolicy policy) {
        boolean refusesControl = !policy.access().controlCharacters();
        if (refusesControl && Topics.hasControl(clientId)) {
            return new Refusal(
                    ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
                    "the client id contains a control character or a Unicode non-character");
        }
        if (username == null) {
            return null;
        }
        if (refusesControl ? Topics.hasControl(username) : username.indexOf(0) >= 0) {
            return new Refusal(
                    ReasonCode.BAD_USER_NAME_OR_PASSWORD,
                    "the user name contains a control character or a Unicode non-character");
        }
        return username.length() > Topics.MAX_BYTES / 3 && username.getBytes(UTF_8).length > Topics.MAX_BYTES
                ? new Refusal(
                        ReasonCode.BAD_USER_NAME_OR_PASSWORD, "the user name exceeds " + Topics.MAX_BYTES + " bytes")
                : null;
    }

    /** The client as events, bans and reports see it before it is authenticated. A JWT in its user name is a secret. */
    static ClientInfo withoutToken(ClientInfo client) {
        String username = client.username();
        if (username == null
                || !username.contains("eyJ")
                || !JWT.matcher(username.strip()).lookingAt()) {
            return client;
        }
        return new ClientInfo(
                client.clientId(),
                null,
                client.version(),
                client.superuser(),
                client.connection(),
                client.grant(),
                client.password(),
                false);
    }
}
