package org.rmqtt.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.bridge.settings.Placeholders;

/** What goes with a message of one entry as headers, properties or labels, by RMQTT's names. Immutable. */
public final class Labels {
    /** The name of {@link Parcel#id()}. */
    public static final String ID = "rmqtt-id";

    /** A publisher cannot set these by user properties. */
    private static final Set<String> OWN = Set.of(
            "topic",
            "dup",
            "retain",
            "qos",
            "packet_id",
            "ts",
            "time",
            "delay_interval",
            "from_type",
            "from_node",
            "from_ipaddress",
            "from_clientid",
            "from_username",
            "content_type",
            "response_topic",
            "correlation_data",
            "payload_format_indicator",
            "message_expiry_interval",
            ID,
            Trail.NAME);

    private static final String USER_PROPERTIES = "remote.forward_user_properties";

    private static final List<String> KINDS = Arrays.stream(Origin.Kind.values())
            .map(kind -> kind.name().toLowerCase(Locale.ROOT))
            .toList();
    private static final List<String> QOS = List.of("0", "1", "2");

    private final boolean withFrom;
    private final boolean withPublish;
    private final boolean withUserProperties;
    private final Map<String, Placeholders> added = new LinkedHashMap<>();

    /** Those that an entry asks for. */
    public Labels(Table entry) {
        withFrom = entry.flag("remote.forward_all_from");
        withPublish = entry.flag("remote.forward_all_publish");
        withUserProperties = !entry.declares(USER_PROPERTIES) || entry.flag(USER_PROPERTIES);
        Stream.of("remote.options.metadata", "remote.properties")
                .forEach(key -> entry.below(key).forEach((name, text) -> added.put(name, new Placeholders(text))));
    }

    /** Gives each name with its value. */
    public void of(Parcel parcel, BiConsumer<String, String> taker) {
        Message message = parcel.message();
        if (withFrom) {
            taker.accept("from_type", KINDS.get(message.origin().kind().ordinal()));
            taker.accept("from_node", parcel.value("node"));
            give("from_ipaddress", message.origin().remoteAddress(), taker);
            taker.accept("from_clientid", parcel.value("clientid"));
            taker.accept("from_username", parcel.value("username"));
        }
        if (withPublish) {
            taker.accept("dup", Boolean.toString(parcel.wasSent));
            taker.accept("retain", Boolean.toString(message.retain()));
            taker.accept("qos", QOS.get(message.qos().value()));
        }
        taker.accept("topic", parcel.topic());
        taker.accept(ID, parcel.id());
        taker.accept(Trail.NAME, parcel.trail());
        properties(message, parcel.contentType(), taker);
        added.forEach((name, text) -> taker.accept(name, text.fill(parcel::value)));
        if (!withUserProperties) {
            return;
        }
        for (UserProperty user : message.properties().userProperties()) {
            if (!OWN.contains(user.name().toLowerCase(Locale.ROOT)) && !added.containsKey(user.name())) {
                taker.accept(user.name(), user.value());
            }
        }
    }

    static void properties(Message message, String contentType, BiConsumer<String, String> taker) {
        MessageProperties properties = message.properties();
        give("content_type", contentType, taker);
        give("response_topic", properties.responseTopic(), taker);
        give(
                "correlation_data",
                properties.correlationData() == null
                        ? null
                        : Base64.getEncoder().encodeToString(properties.correlationData()),
                taker);
        give("payload_format_indicator", properties.payloadIsUtf8() ? "1" : null, taker);
        give(
                "message_expiry_interval",
                properties.hasExpiry() ? Long.toString(message.remainingExpirySeconds(BrokerTime.millis())) : null,
                taker);
    }

    private static void give(String name, String value, BiConsumer<String, String> taker) {
        if (value != null) {
            taker.accept(name, value);
        }
    }

    /** For headers that take printable ASCII only: all else, {@code %}, blanks at an end and some more as in a URL. */
    public static String escape(String text, String more) {
        StringBuilder escaped = new StringBuilder(text.length());
        byte[] bytes = text.getBytes(UTF_8);
        for (int i = 0; i < bytes.length; i++) {
            byte each = bytes[i];
            if (each < ' '
                    || each > '~'
                    || each == '%'
                    || more.indexOf(each) >= 0
                    || each == ' ' && (i == 0 || i == bytes.length - 1)) {
                escaped.append('%').append(HexFormat.of().withUpperCase().toHexDigits(each));
            } else {
                escaped.append((char) each);
            }
        }
        return escaped.toString();
    }
}
