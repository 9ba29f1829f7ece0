package org.rmqtt.api.security.support;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.ClientCertificate;
import org.rmqtt.api.security.ClientInfo;

/** What a placeholder of a {@link Template} stands for. docs/reference/placeholders.md has the spellings. */
public enum Placeholder {
    /** The client id. */
    CLIENT_ID,
    /** The user name. */
    USERNAME,
    /** The client's IP address. */
    ADDRESS,
    /** The client's port. */
    PORT,
    /** The protocol level. */
    PROTOCOL,
    /** The listener's name, such as {@code tls.devices}. */
    LISTENER,
    /** The listener's name in RMQTT's form, such as {@code devices/tls}. */
    RMQTT_LISTENER,
    /** The common name of the client certificate. */
    CERT_COMMON_NAME,
    /** The subject of the client certificate. */
    CERT_SUBJECT,
    /** The SHA-256 fingerprint of the client certificate. */
    CERT_FINGERPRINT,
    /** An attribute from the client's authenticator. */
    ATTRIBUTE,
    /** The password of the CONNECT. */
    PASSWORD,
    /** The action to authorize, as 1 for subscribe or 2 for publish. */
    ACCESS,
    /** The action to authorize, as {@code subscribe} or {@code publish}. */
    ACTION,
    /** The topic or filter to authorize. */
    TOPIC,
    /** The QoS to authorize. */
    QOS,
    /** The RETAIN flag to authorize. */
    RETAIN,
    /** A capture group of a rewrite rule, such as {@code $1}. */
    GROUP;

    private static final String ATTR = "${attr.";
    private static final String CLIENT_ATTRS = "${client_attrs.";
    private static final Map<String, Placeholder> BY_SPELLING = new HashMap<>();

    static {
        CLIENT_ID.spell("%c", "${clientid}");
        USERNAME.spell("%u", "${username}");
        ADDRESS.spell("%a", "${ipaddr}", "${peerhost}");
        PORT.spell("${peerport}");
        PROTOCOL.spell("%r", "${protocol}");
        LISTENER.spell("${listener}");
        RMQTT_LISTENER.spell("%N");
        CERT_COMMON_NAME.spell("%C", "${cert_common_name}");
        CERT_SUBJECT.spell("%D", "${cert_subject}");
        CERT_FINGERPRINT.spell("%F", "${cert_fingerprint}");
        PASSWORD.spell("%P", "${password}");
        ACCESS.spell("%A", "${access}");
        ACTION.spell("${action}");
        TOPIC.spell("%t", "${topic}");
        QOS.spell("${qos}");
        RETAIN.spell("${retain}");
    }

    private void spell(String... spellings) {
        for (String spelling : spellings) {
            BY_SPELLING.put(spelling, this);
        }
    }

    /** The placeholder with a spelling, such as {@code %c}; null if there is none. */
    public static @Nullable Placeholder of(String spelling) {
        Placeholder fixed = BY_SPELLING.get(spelling);
        if (fixed != null || spelling.length() < 2) {
            return fixed;
        }
        if (spelling.startsWith(ATTR) || spelling.startsWith(CLIENT_ATTRS)) {
            return spelling.endsWith("}") && spelling.indexOf('.') < spelling.length() - 2 ? ATTRIBUTE : null;
        }
        return spelling.charAt(0) == '$' && Character.isDigit(spelling.charAt(1)) ? GROUP : null;
    }

    /** The name of the attribute that an {@link #ATTRIBUTE} spelling reads. EMQX's spelling prefers a member of {@code client_attrs}. */
    static String attributeName(String spelling, ClientInfo client) {
        if (spelling.startsWith(CLIENT_ATTRS)) {
            String member = spelling.substring(2, spelling.length() - 1);
            if (client.grant().attributes().containsKey(member)
                    || client.grant().lists().containsKey(member)) {
                return member;
            }
        }
        return spelling.substring(spelling.indexOf('.') + 1, spelling.length() - 1);
    }

    /** The value for a client's connection; null if it has none. */
    @Nullable
    String valueFor(ClientInfo client) {
        return switch (this) {
            case CLIENT_ID -> client.clientId();
            case USERNAME -> client.username();
            case ADDRESS -> client.address().getHostAddress();
            case PORT -> Integer.toString(client.connection().remote().getPort());
            case PROTOCOL -> Integer.toString(client.version().level());
            case LISTENER -> client.connection().listener();
            case RMQTT_LISTENER -> rmqttName(client.connection().listener());
            case CERT_COMMON_NAME -> ofCertificate(client, ClientCertificate::commonName);
            case CERT_SUBJECT -> ofCertificate(client, ClientCertificate::subject);
            case CERT_FINGERPRINT -> ofCertificate(client, ClientCertificate::fingerprint);
            case ATTRIBUTE, PASSWORD, ACCESS, ACTION, TOPIC, QOS, RETAIN, GROUP -> null;
        };
    }

    private static String rmqttName(String listener) {
        int dot = listener.indexOf('.');
        return dot < 0 ? listener : listener.substring(dot + 1) + "/" + listener.substring(0, dot);
    }

    private static @Nullable String ofCertificate(ClientInfo client, Function<ClientCertificate, String> field) {
        ClientCertificate certificate = client.connection().certificate();
        return certificate == null ? null : field.apply(certificate);
    }
}
