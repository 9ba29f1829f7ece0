package org.rmqtt.http.api.node;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.access.Users;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.connection.ListenerInfo;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Network;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Body;

/** What one node does for {@code AccessEndpoints}. Any thread. */
public final class AccessActions {
    /** The listener of a client without a session is unknown, so {@code $delayed}, {@code $exclusive} and {@code $limit} are prefixes. */
    private static final ConnectionPolicy ANY_LISTENER = new ConnectionPolicy(
            new ConnectionPolicy.Access(true, ConnectionPolicy.CertificateName.NONE, true, true),
            ConnectionPolicy.DEFAULT.keepAlive(),
            ConnectionPolicy.DEFAULT.delivery(),
            ConnectionPolicy.DEFAULT.limits(),
            ConnectionPolicy.DEFAULT.expiry());

    private final BrokerRuntime runtime;
    private final AccessControl control;
    private final Supplier<Users> users;
    private final Executor executor;

    /** The users are null while no plug-in has any; the executor is for what blocks. */
    public AccessActions(BrokerRuntime runtime, AccessControl control, Supplier<Users> users, Executor executor) {
        this.runtime = runtime;
        this.control = control;
        this.users = users;
        this.executor = executor;
    }

    public Users users() {
        return running(users.get(), "rmqtt-auth-file");
    }

    /** None while there is no password file. */
    public Map<String, String> allUsers() {
        Users now = users.get();
        return now == null ? Map.of() : now.all();
    }

    public static <T> T running(T service, String plugin) {
        if (service == null) {
            throw new ApiException(409, "plug-in " + plugin + " is not running");
        }
        return service;
    }

    /** What a reader refuses is the caller's mistake. */
    public static <T> T checked(Supplier<T> reader) {
        try {
            return reader.get();
        } catch (IllegalArgumentException e) {
            throw ApiException.bad(e.getMessage());
        }
    }

    String warning(ListenerInfo listener) {
        return control.warning(listener).orElse("");
    }

    /** Gives a user a hash, or removes one that comes without. */
    CompletionStage<JsonElement> setUser(JsonObject with) {
        String name = with.get("username").getAsString();
        if (with.has("hash")) {
            return edit(() -> users().put(name, with.get("hash").getAsString()));
        }
        return CompletableFuture.supplyAsync(() -> checked(() -> remove(users(), name)), executor);
    }

    private static JsonElement remove(Users users, String name) {
        boolean existed = users.all().containsKey(name);
        try {
            if (!users.remove(name)) {
                throw ApiException.missing("unknown user " + name);
            }
            return new JsonPrimitive("ok");
        } catch (IOException e) {
            if (existed && !users.all().containsKey(name)) {
                return EachNode.unpersisted(e.getMessage());
            }
            throw new ApiException(500, e.getMessage());
        }
    }

    /** Sets the hashes of several users, which are the fields of {@code hashes}. */
    CompletionStage<JsonElement> setUsers(JsonObject with) {
        Map<String, String> hashes = new LinkedHashMap<>();
        with.getAsJsonObject("hashes").asMap().forEach((name, hash) -> hashes.put(name, hash.getAsString()));
        return edit(() -> users().putAll(hashes));
    }

    private interface UserEdit {
        void run() throws IOException;
    }

    private CompletionStage<JsonElement> edit(UserEdit edit) {
        return CompletableFuture.supplyAsync(
                () -> checked(() -> {
                    try {
                        edit.run();
                        return new JsonPrimitive("ok");
                    } catch (IOException e) {
                        throw new ApiException(500, e.getMessage());
                    }
                }),
                executor);
    }

    /**
     * The client that a question is about.
     *
     * @param refusal why it could not connect; null if it could
     */
    public record Subject(ClientInfo client, boolean isSession, String refusal) {}

    /** The client of a session, unless there is none or the question describes the client. Its tenant is resolved as at CONNECT. */
    public CompletionStage<Subject> subject(JsonObject with) {
        ClientInfo supposed = supposed(new Body("", with));
        return runtime.client(supposed.clientId()).thenCompose(session -> {
            if (session.isPresent() && !with.has("username") && !with.has("ipaddr")) {
                return CompletableFuture.completedFuture(
                        new Subject(session.get().client(), true, null));
            }
            return Tenant.isMounted(supposed.clientId())
                    ? CompletableFuture.completedFuture(new Subject(supposed, false, null))
                    : control.tenantOf(supposed).thenApply(decision -> inTenant(supposed, decision));
        });
    }

    private static Subject inTenant(ClientInfo client, TenantDecision decision) {
        return switch (decision) {
            case TenantDecision.Member member ->
                new Subject(client.withClientId(member.tenant().mountClientId(client.clientId())), false, null);
            case TenantDecision.Refuse refusal ->
                new Subject(
                        client,
                        false,
                        "its CONNECT would be refused: " + refusal.reasonString() + "; a tenant's client is named "
                                + Tenant.ROOT + "{tenant}/{clientid}");
            case TenantDecision.None _ -> new Subject(client, false, null);
        };
    }

    /** The verdict that the {@linkplain #subject subject} of a question would get. */
    public CompletionStage<JsonElement> explain(JsonObject with) {
        Body body = new Body("", with);
        String topic = body.required("topic");
        Authorizer.Action action = switch (body.required("action")) {
            case "publish" -> Authorizer.Action.PUBLISH;
            case "subscribe" -> Authorizer.Action.SUBSCRIBE;
            default -> throw ApiException.bad("field action must be publish or subscribe");
        };
        if (action == Authorizer.Action.PUBLISH
                ? !Topics.isValidName(topic)
                : TopicFilter.parse(topic).isEmpty()) {
            throw ApiException.bad(
                    "field topic = '" + topic + "' is not a valid topic to " + body.required("action") + " to");
        }
        QoS qos = QoS.of((int) body.number("qos", 0, 0, 2));
        boolean retain = body.flag("retain", false);
        return subject(with).thenCompose(subject -> {
            CompletionStage<Verdict.Known> decided = subject.refusal() == null
                    ? control.explain(subject.client(), action, topic, qos, retain)
                    : CompletableFuture.completedFuture(new Verdict.Known(false, subject.refusal(), false, 0));
            return decided.thenApply(verdict -> {
                JsonObject json = new JsonObject();
                json.addProperty("allowed", verdict.allowed());
                json.addProperty("reason", Objects.requireNonNullElse(verdict.reason(), "decided by a plug-in"));
                json.addProperty("session", subject.isSession());
                json.addProperty("node_id", runtime.nodeId());
                return json;
            });
        });
    }

    /** Without an address it has one that RFC 5737 keeps for examples. */
    private static ClientInfo supposed(Body body) {
        InetSocketAddress address = new InetSocketAddress(
                checked(() -> Network.parse(body.word("ipaddr", "192.0.2.1"))).address(), 0);
        return new ClientInfo(
                body.required("clientid"),
                body.word("username", null),
                MqttVersion.V5,
                false,
                new ConnectionInfo("none", address, address, null, ANY_LISTENER));
    }
}
