package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Body;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.NodeQueries;

/** The endpoints for retained messages, and for what is published and subscribed on behalf of somebody. */
public final class MqttEndpoints {
    private static final int MAX_TOPICS = 1000;
    private static final int MAX_TOPIC_CHARS = 65_535;
    private static final int MAX_ALIAS = 65_535;
    private static final long MAX_EXPIRY = 0xFFFF_FFFFL;

    /** A page of retained messages ends early, with has_more, when its payloads reach this size. */
    private static final long MAX_PAGE_BYTES = 16 << 20;

    private static final Pattern DELAYED = Pattern.compile("\\$delayed/(\\d{1,9})/.+");
    private static final List<String> SUBSCRIBE_FIELDS = List.of("clientid", "topic", "topics", "qos");
    private static final List<String> UNSUBSCRIBE_FIELDS = List.of("clientid", "topic");
    private static final List<String> PUBLISH_FIELDS =
            List.of("topic", "topics", "clientid", "payload", "encoding", "qos", "retain", "properties");
    private static final List<String> PROPERTIES = List.of(
            "message_expiry_interval",
            "topic_alias",
            "content_type",
            "correlation_data",
            "payload_format_indicator",
            "is_utf8_payload",
            "response_topic",
            "user_properties");

    private final NodeQueries queries;
    private final BrokerRuntime runtime;
    private final LongSupplier expirySeconds;

    /**
     * The endpoints.
     *
     * @param expirySeconds the lifetime of a message that is published without one
     */
    public MqttEndpoints(NodeQueries queries, BrokerRuntime runtime, LongSupplier expirySeconds) {
        this.queries = queries;
        this.runtime = runtime;
        this.expirySeconds = expirySeconds;
    }

    void addTo(List<Endpoint> all) {
        all.add(new Endpoint(
                "GET",
                "/retains",
                "get_retains",
                "Lists retained messages by topic",
                List.of("topic_filter", "offset", "limit", "max_payload"),
                this::retained));
        all.add(new Endpoint(
                "DELETE", "/retains", "remove_retain", "Removes a retained message", List.of("topic"), this::remove));
        all.add(new Endpoint("POST", "/mqtt/publish", "publish", "Publishes a message", List.of(), this::publish));
        all.add(new Endpoint(
                "POST",
                "/mqtt/subscribe",
                "subscribe",
                "Subscribes on behalf of a client",
                List.of(),
                this::subscribe));
        all.add(new Endpoint(
                "POST",
                "/mqtt/unsubscribe",
                "unsubscribe",
                "Unsubscribes on behalf of a client",
                List.of(),
                this::unsubscribe));
    }

    // ---- retained messages, which every node has

    private CompletionStage<Reply> retained(Request request) {
        String filter = request.filter();
        int limit = request.limit();
        int offset = (int) request.number("offset", 0, 0, Integer.MAX_VALUE);
        int most = (int) request.number("max_payload", Integer.MAX_VALUE, 0, Integer.MAX_VALUE);
        JsonArray items = new JsonArray();
        long now = BrokerTime.millis();
        long[] bytes = {0};
        return runtime.scanRetained(filter, offset, limit, message -> {
                    items.add(show(message, now, most));
                    bytes[0] += Math.min(most, message.payload().length);
                    return bytes[0] < MAX_PAGE_BYTES;
                })
                .handle((hasMore, failure) -> {
                    if (failure != null) {
                        throw new ApiException(
                                503, "retained messages cannot be read while the session storage is unavailable");
                    }
                    JsonObject json = new JsonObject();
                    json.add("items", items);
                    json.addProperty("has_more", hasMore);
                    return Reply.json(json);
                });
    }

    private static JsonObject show(Message message, long now, int mostBytes) {
        byte[] payload = message.payload();
        JsonObject publish = new JsonObject();
        publish.addProperty("topic", message.topic());
        publish.addProperty("qos", message.qos().value());
        publish.addProperty("retain", true);
        publish.addProperty("payload", Json.base64(payload, mostBytes));
        publish.addProperty("bytes", payload.length);
        publish.addProperty("create_time", BrokerTime.toSystem(message.createdMillis()));
        JsonObject from = new JsonObject();
        from.addProperty("node_id", message.origin().nodeId());
        from.addProperty("clientid", message.origin().clientId());
        from.addProperty("username", message.origin().username());
        JsonObject item = new JsonObject();
        item.addProperty("topic", message.topic());
        item.addProperty("msg_id", Long.toUnsignedString(message.number()));
        item.add("from", from);
        item.add("publish", publish);
        item.addProperty(
                "remaining_ttl", message.properties().hasExpiry() ? message.remainingExpirySeconds(now) : null);
        return item;
    }

    private CompletionStage<Reply> remove(Request request) {
        String topic = request.text("topic");
        if (topic == null || !Topics.isValidName(topic)) {
            throw ApiException.bad("query parameter topic is missing or is not a valid topic name");
        }
        return okOrConflict(runtime.deleteRetained(topic).thenAccept(existed -> {
            if (!existed) {
                throw ApiException.missing("no retained message found for topic " + topic);
            }
        }));
    }

    // ---- messages and subscriptions on behalf of somebody

    /** One topic, or several with commas between them. */
    private static List<String> topics(Body body) {
        List<String> topics = new ArrayList<>();
        if (body.word("topic", null) != null) {
            topics.add(body.required("topic"));
        }
        String many = body.word("topics", null);
        if (many != null) {
            for (String topic : many.split(",", MAX_TOPICS + 1)) {
                topics.add(topic.strip());
            }
        }
        if (topics.isEmpty()) {
            throw ApiException.bad("field topic or topics is missing");
        }
        if (topics.size() > MAX_TOPICS) {
            throw ApiException.bad("field topics has more than " + MAX_TOPICS + " topics");
        }
        for (String topic : topics) {
            if (topic.length() > MAX_TOPIC_CHARS) {
                throw ApiException.bad(
                        "a topic of " + topic.length() + " characters is longer than " + MAX_TOPIC_CHARS);
            }
        }
        return topics;
    }

    private CompletionStage<Reply> publish(Request request) {
        Body body = request.object();
        body.only(PUBLISH_FIELDS);
        List<String> topics = topics(body);
        for (String topic : topics) {
            if (!Topics.isValidName(topic)) {
                throw ApiException.bad("topic '" + topic + "' is not a valid topic name");
            }
            if (topic.startsWith("$delayed/") && !DELAYED.matcher(topic).matches()) {
                throw ApiException.bad("topic '" + topic + "' must have the form $delayed/{seconds}/{topic}");
            }
            if (Topics.hasControl(topic)) {
                throw ApiException.bad("a topic contains a control character, which makes many clients disconnect");
            }
        }
        byte[] payload = payload(body);
        QoS qos = QoS.of((int) body.number("qos", 0, 0, 2));
        boolean retain = body.flag("retain", false);
        Origin origin = new Origin(Origin.Kind.ADMIN, queries.self(), body.word("clientid", "system"), null, null);
        List<Message> messages = new ArrayList<>();
        try {
            MessageProperties properties = properties(body.object("properties"));
            if (properties.hasControl()) {
                throw ApiException.bad("a property contains a control character, which makes many clients disconnect");
            }
            for (String topic : topics) {
                MessageProperties its = retain ? properties : withDefaultExpiry(properties, topic);
                messages.add(new Message(topic, payload, qos, retain, its, origin, BrokerTime.millis()));
            }
        } catch (IllegalArgumentException e) {
            throw ApiException.bad(e.getMessage());
        }
        CompletableFuture<?>[] ways = messages.stream()
                .map(message -> runtime.publish(message).toCompletableFuture())
                .toArray(CompletableFuture[]::new);
        return okOrConflict(CompletableFuture.allOf(ways));
    }

    private static CompletionStage<Reply> okOrConflict(CompletionStage<Void> write) {
        return write.handle((nothing, failure) -> {
            if (failure == null) {
                return Reply.text("ok");
            }
            if (failure.getCause() instanceof IllegalStateException refused) {
                throw new ApiException(409, refused.getMessage());
            }
            throw new CompletionException(failure.getCause());
        });
    }

    private static byte[] payload(Body body) {
        String text = body.text("payload", "");
        String encoding = body.text("encoding", "plain");
        if (encoding.equals("plain")) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        if (!encoding.equals("base64")) {
            throw ApiException.bad("field encoding = '" + encoding + "' must be plain or base64");
        }
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw ApiException.bad("field payload is not valid base64: " + e.getMessage());
        }
    }

    /** The configured lifetime of a delayed message begins when it is due. */
    private MessageProperties withDefaultExpiry(MessageProperties properties, String topic) {
        long seconds = expirySeconds.getAsLong();
        if (properties.hasExpiry() || seconds == MessageProperties.NO_EXPIRY) {
            return properties;
        }
        Matcher delayed = DELAYED.matcher(topic);
        long delay = delayed.matches() ? Long.parseLong(delayed.group(1)) : 0;
        return properties.withExpiry(Math.min(MAX_EXPIRY, seconds + delay));
    }

    private MessageProperties properties(Body given) {
        given.only(PROPERTIES);
        List<UserProperty> users = given.pairs("user_properties").stream()
                .map(pair -> new UserProperty(pair[0], pair[1]))
                .toList();
        long lifetime = given.number("message_expiry_interval", 0, 0, MAX_EXPIRY);
        String correlation = given.text("correlation_data", null);
        String responseTopic = given.word("response_topic", null);
        if (responseTopic != null && !Topics.isValidName(responseTopic)) {
            throw ApiException.bad(
                    "field properties.response_topic = '" + responseTopic + "' is not a valid topic name");
        }
        // an alias belongs to one connection and means nothing here
        given.number("topic_alias", 0, 0, MAX_ALIAS);
        return new MessageProperties(
                given.number("payload_format_indicator", 0, 0, 1) == 1 || given.flag("is_utf8_payload", false),
                lifetime > 0 ? lifetime : MessageProperties.NO_EXPIRY,
                given.word("content_type", null),
                responseTopic,
                correlation == null ? null : correlation.getBytes(StandardCharsets.UTF_8),
                users);
    }

    private CompletionStage<Reply> subscribe(Request request) {
        Body body = request.object();
        body.only(SUBSCRIBE_FIELDS);
        String clientId = body.required("clientid");
        List<String> topics = topics(body);
        int qos = (int) body.number("qos", 0, 0, 2);
        return runtime.owner(clientId).thenCompose(owner -> {
            if (owner == 0) {
                throw ApiException.missing("no session found for client " + clientId);
            }
            JsonObject answer = new JsonObject();
            CompletableFuture<?>[] ways = topics.stream()
                    .map(topic -> queries.ask(owner, "subscribe", with(clientId, topic, qos))
                            .thenAccept(granted -> {
                                synchronized (answer) {
                                    answer.add(topic, granted);
                                }
                            })
                            .toCompletableFuture())
                    .toArray(CompletableFuture[]::new);
            return CompletableFuture.allOf(ways).thenApply(nothing -> Reply.json(answer));
        });
    }

    private static JsonObject with(String clientId, String topic, int qos) {
        JsonObject with = new JsonObject();
        with.addProperty("clientid", clientId);
        with.addProperty("topic", topic);
        with.addProperty("qos", qos);
        return with;
    }

    private CompletionStage<Reply> unsubscribe(Request request) {
        Body body = request.object();
        body.only(UNSUBSCRIBE_FIELDS);
        String clientId = body.required("clientid");
        String topic = body.required("topic");
        return runtime.owner(clientId).thenCompose(owner -> {
            if (owner == 0) {
                throw ApiException.missing("no session found for client " + clientId);
            }
            return queries.ask(owner, "unsubscribe", with(clientId, topic, 0)).thenApply(Reply::json);
        });
    }
}
