package org.rmqtt.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.expression.Variables;

/** A message of another system while its headers are read. A header that makes no sense is left out; the message is not. */
public final class Arrival {
    private static final long MOST_SECONDS = 0xFFFF_FFFFL;
    private static final Pattern SECONDS = Pattern.compile("\\d{1,10}");

    private final String remoteTopic;
    private final Map<String, String> headers = new HashMap<>();
    private final List<UserProperty> users = new ArrayList<>();
    private byte[] payload;
    private Identity identity;
    private Origin origin;
    private MessageProperties properties;
    private Variables variables;

    Arrival(String remoteTopic, byte[] payload, Origin origin) {
        this.remoteTopic = remoteTopic;
        this.payload = payload == null ? new byte[0] : payload;
        this.origin = origin;
    }

    /** Takes a header, by the names of {@link Labels}; others become user properties. */
    public void header(String name, String value) {
        if (!isText(name) || !isText(value)) {
            return;
        }
        headers.putIfAbsent(name, value);
        switch (name) {
            case "qos",
                    "retain",
                    "delay_interval",
                    "from_node",
                    "from_ipaddress",
                    "from_clientid",
                    "from_username",
                    "content_type",
                    "response_topic",
                    "correlation_data",
                    "payload_format_indicator",
                    "message_expiry_interval" -> {}
            default -> users.add(new UserProperty(name, value));
        }
    }

    /** Clients close their connection at a text with control characters. */
    private static boolean isText(String text) {
        return text != null
                && !Topics.hasControl(text)
                && (text.length() < Topics.MAX_BYTES / 3 || text.getBytes(UTF_8).length <= Topics.MAX_BYTES);
    }

    /** Leaves a header out of the user properties. */
    public void used(String name) {
        users.removeIf(user -> user.name().equals(name));
    }

    /** It has come by MQTT, with these properties in place of headers. */
    public void byMqtt(MessageProperties its, String username, String server) {
        properties = its.withoutControl();
        origin = new Origin(origin.kind(), origin.nodeId(), origin.clientId(), username, server);
    }

    /** The payload. */
    public byte[] payload() {
        return payload;
    }

    /** Only this is to be published. */
    public void payload(byte[] part) {
        payload = part;
        variables = null;
    }

    /** The value of {@code remote.topic} or {@code remote.properties.NAME}; empty if there is none. */
    public String value(String placeholder) {
        return placeholder.equals("remote.topic")
                ? remoteTopic
                : header(placeholder.substring("remote.properties.".length()));
    }

    private String header(String name) {
        return headers.getOrDefault(name, "");
    }

    /** What its headers say. */
    public Optional<QoS> qos() {
        long qos = number("qos", -1);
        return qos >= 0 && qos <= 2 ? Optional.of(QoS.of((int) qos)) : Optional.empty();
    }

    /** What its headers say. */
    public Optional<Boolean> retain() {
        return Stream.of(true, false)
                .filter(each -> each.toString().equalsIgnoreCase(header("retain")))
                .findFirst();
    }

    Duration delay() {
        return Duration.ofSeconds(number("delay_interval", 0));
    }

    private long number(String name, long absent) {
        String text = header(name);
        return !text.isEmpty() && SECONDS.matcher(text).matches()
                ? Math.min(MOST_SECONDS, Long.parseLong(text))
                : absent;
    }

    Message message(String topic, QoS qos, boolean retain, long expirySeconds) {
        if (Topics.hasControl(topic)) {
            throw new IllegalArgumentException("its topic contains control characters");
        }
        MessageProperties its = properties == null ? fromHeaders() : properties;
        Origin from = headers.isEmpty()
                ? origin
                : new Origin(
                        origin.kind(),
                        origin.nodeId(),
                        headers.getOrDefault("from_clientid", origin.clientId()),
                        headers.get("from_username"),
                        headers.get("from_ipaddress"));
        if (!headers.isEmpty() && LinkIds.hasCrossed(from)) {
            // a header does not make it a link's message, which could not cross, and would be deleted as a retained
            // copy
            from = origin;
        }
        // a retained message is a state, which holds until the next one
        boolean getsExpiry = !its.hasExpiry() && expirySeconds > 0 && !retain;
        return new Message(
                topic,
                payload,
                qos,
                retain,
                getsExpiry ? its.withExpiry(Math.min(MOST_SECONDS, expirySeconds + delay().toSeconds())) : its,
                from,
                BrokerTime.millis());
    }

    /** The same for all entries: the remote topic, and the QoS and RETAIN flag of the first local message. */
    Variables variables(Message local) {
        if (variables == null) {
            variables = Mapping.variables(local.withTopic(remoteTopic));
        }
        return variables;
    }

    Message raw(QoS qos, boolean retain) {
        // a retry may route by this topic
        String topic = isText(remoteTopic) ? remoteTopic : Topics.replaceControl(Words.line(remoteTopic), '?');
        return message(topic, qos, retain, 0);
    }

    private MessageProperties fromHeaders() {
        boolean isUtf8 = header("payload_format_indicator").equals("1")
                && Arrays.equals(payload, new String(payload, UTF_8).getBytes(UTF_8));
        return new MessageProperties(
                isUtf8,
                number("message_expiry_interval", MessageProperties.NO_EXPIRY),
                headers.get("content_type"),
                Topics.isValidName(header("response_topic")) ? header("response_topic") : null,
                correlation(),
                users);
    }

    private byte[] correlation() {
        String text = headers.get("correlation_data");
        try {
            return text == null ? null : Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            return text.getBytes(UTF_8);
        }
    }

    /**
     * Has the next QoS 2 message that is made of this arrival {@linkplain org.rmqtt.api.feed.Publisher#publishOnce published once}, under a
     * number that the link persists.
     */
    public void identify(long number, CompletionStage<?> recorded) {
        identity = new Identity(number, recorded);
    }

    /** Null unless {@link #identify} was called. */
    Identity identity() {
        return identity;
    }

    /** See {@link Rejection#sourceOf}. */
    String source() {
        return identity == null ? "" : Long.toHexString(identity.number());
    }

    record Identity(long number, CompletionStage<?> recorded) {}
}
