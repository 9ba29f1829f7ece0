package org.rmqtt.core.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.rmqtt.test.support.Await.until;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.PluginMonitor;
import org.rmqtt.api.broker.RouteListener;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.packet.Auth;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.Property;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.packet.SubAck;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.packet.UnsubAck;
import org.rmqtt.api.packet.Unsubscribe;
import org.rmqtt.api.packet.Will;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.plugin.GuardedRetainStore;
import org.rmqtt.core.plugin.HookMonitor;
import org.rmqtt.core.plugin.TestHooks;

/** A node with a {@link FaultyPlugin}, and what clients do to reach each hook. A scenario returns what the client has seen so far. */
final class HookScenarios implements AutoCloseable {
    private static final String METHOD = "TEST";

    final SteppedNode node = new SteppedNode();
    final FaultyPlugin plugin = new FaultyPlugin();
    final HookMonitor monitor = node.broker.hooks().monitor();

    private final GuardedRetainStore store = new GuardedRetainStore(monitor.guard("RetainStore", plugin));

    /** Each scenario has its own client id and topic. */
    private int clients;

    HookScenarios() {
        monitor.setTimeout(Duration.ofMillis(1));
        node.broker.hooks().append(plugin);
        TestHooks.add(node.broker.hooks(), METHOD, plugin);
        node.broker.events().append(plugin);
        node.broker.backlog().use(monitor.guard("MessageStore", plugin));
        node.broker.retained().mirror().use(store, failure -> {
            throw new AssertionError(failure);
        });
    }

    PluginMonitor.Faults faults() {
        return monitor.faults().stream()
                .filter(faults -> faults.bundle().equals(FaultyPlugin.class.getName()))
                .findFirst()
                .orElseThrow();
    }

    /** Sends a packet, and returns the reply. */
    private MqttPacket request(SteppedClient client, MqttPacket packet) {
        client.replies.clear();
        client.write(packet);
        until("the reply to " + packet, () -> {
            node.settle();
            return client.isClosed() || !client.replies.isEmpty();
        });
        return client.isClosed() ? client.last : client.replies.get(0);
    }

    private Connect connectPacket(@Nullable Will will, PropertySet properties) {
        return new Connect(MqttVersion.V5, "c" + ++clients, true, 0, null, null, will, properties);
    }

    private SteppedClient connected(int loop) {
        SteppedClient client = new SteppedClient(node, loop, connectPacket(null, PropertySet.NONE));
        node.settle();
        return client;
    }

    private static Supplier<String> reasonOf(MqttPacket connAck) {
        return ((ConnAck) connAck).reason()::name;
    }

    Supplier<String> connect() {
        return reasonOf(request(new SteppedClient(node, 0), connectPacket(null, PropertySet.NONE)));
    }

    Supplier<String> connectWithOnlyAPassword() {
        Connect connect =
                new Connect(MqttVersion.V3_1_1, "c" + ++clients, true, 0, null, new byte[1], null, PropertySet.NONE);
        MqttPacket reply = request(new SteppedClient(node, 0), connect);
        return reply == null ? () -> "closed" : reasonOf(reply);
    }

    Supplier<String> connectAsLink() {
        Connect connect =
                new Connect(MqttVersion.V5, "$link/" + ++clients, true, 0, null, null, null, PropertySet.NONE);
        return reasonOf(request(new SteppedClient(node, 0), connect));
    }

    /** Returns SUBACK, the number of deliveries and the reply to a PUBLISH, as far as the link stays connected. */
    Supplier<String> useLink() {
        SteppedClient link = new SteppedClient(node, 0);
        String id = "$link/" + ++clients;
        request(link, new Connect(MqttVersion.V5, id, true, 0, null, null, null, PropertySet.NONE));
        String topic = "t" + clients;
        String seen = link.isClosed() ? "" : subscribe(link, topic, QoS.AT_MOST_ONCE) + " ";
        publish(connected(1), topic, "x", false);
        seen += link.messages.size() + " ";
        Publish packet = new Publish("u", new byte[0], QoS.AT_LEAST_ONCE, false, false, 2, MessageProperties.NONE);
        String all = seen + (request(link, packet) instanceof PubAck ? "acknowledged" : "closed");
        link.close(null);
        node.settle();
        return () -> all;
    }

    /** A link sends nearly as many messages as a persistent subscriber can queue. */
    Supplier<String> fillQueueFromLink() {
        int messages = 990;
        PropertySet persistent =
                PropertySet.builder().set(Property.SESSION_EXPIRY_INTERVAL, 60L).build();
        SteppedClient subscriber = new SteppedClient(node, 0, connectPacket(null, persistent));
        String topic = "t" + clients;
        subscribe(subscriber, topic, QoS.AT_LEAST_ONCE);
        SteppedClient link = new SteppedClient(node, "$link/" + clients, 0);
        for (int id = 1; id <= messages; id++) {
            link.write(new Publish(topic, new byte[0], QoS.AT_LEAST_ONCE, false, false, id, MessageProperties.NONE));
            node.settle();
        }
        String seen = link.replies.size() < messages ? "held" : "acknowledged";
        return () -> seen;
    }

    Supplier<String> watchRoutes() {
        node.broker.feeds().begin();
        RouteListener.Registration routes = node.broker.runtime().watchRoutes(plugin);
        SteppedClient client = connected(0);
        ReasonCode subscribed = subscribe(client, "watched", QoS.AT_MOST_ONCE);
        UnsubAck answer = (UnsubAck) request(client, new Unsubscribe(2, List.of("watched"), PropertySet.NONE));
        routes.close();
        return () -> subscribed + " " + answer.reasons();
    }

    Supplier<String> connectWithDeniedWill() {
        Will will = new Will("forbidden", new byte[0], QoS.AT_MOST_ONCE, false, 0, MessageProperties.NONE);
        return reasonOf(request(new SteppedClient(node, 0), connectPacket(will, PropertySet.NONE)));
    }

    Supplier<String> connectWithExchange() {
        SteppedClient client = new SteppedClient(node, 0);
        PropertySet method = PropertySet.builder()
                .set(Property.AUTHENTICATION_METHOD, METHOD)
                .build();
        PropertySet response = PropertySet.builder()
                .set(Property.AUTHENTICATION_METHOD, METHOD)
                .set(Property.AUTHENTICATION_DATA, new byte[1])
                .build();
        MqttPacket reply = request(client, connectPacket(null, method));
        return reasonOf(
                reply instanceof Auth
                        ? request(client, new Auth(ReasonCode.CONTINUE_AUTHENTICATION, response))
                        : reply);
    }

    Supplier<String> connectAfterResolverLeaves() {
        TestHooks.registerAndUnregister(node.broker.hooks(), plugin);
        return connect();
    }

    Supplier<String> changeUsers() {
        SteppedClient client = connected(0);
        TestHooks.changeAuthenticators(node.broker.hooks());
        node.settle();
        return () -> client.isClosed() ? "closed" : "open";
    }

    private ReasonCode subscribe(SteppedClient client, String filter, QoS qos) {
        List<Subscribe.Entry> entries = List.of(new Subscribe.Entry(filter, SubscriptionOptions.of(qos)));
        return ((SubAck) request(client, new Subscribe(1, entries, PropertySet.NONE)))
                .reasons()
                .get(0);
    }

    private ReasonCode publish(SteppedClient client, String topic, String text, boolean retain) {
        Publish packet =
                new Publish(topic, text.getBytes(UTF_8), QoS.AT_LEAST_ONCE, retain, false, 2, MessageProperties.NONE);
        return ((PubAck) request(client, packet)).reason();
    }

    /** A client subscribes, and one on the other loop publishes. Returns SUBACK, PUBACK and the number of deliveries. */
    Supplier<String> deliver(String filterPrefix, String topicPrefix) {
        SteppedClient subscriber = connected(0);
        SteppedClient publisher = connected(1);
        ReasonCode subAck = subscribe(subscriber, filterPrefix + clients, QoS.AT_MOST_ONCE);
        ReasonCode pubAck = publish(publisher, topicPrefix + clients, "x", false);
        return () -> subAck + " " + pubAck + " " + subscriber.messages.size();
    }

    Supplier<String> deliver() {
        return deliver("t", "t");
    }

    Supplier<String> publishAsOperator() {
        SteppedClient subscriber = connected(1);
        subscribe(subscriber, "t" + clients, QoS.AT_MOST_ONCE);
        Origin origin = new Origin(Origin.Kind.ADMIN, 1, "api", null, null);
        node.broker
                .runtime()
                .publish(new Message(
                        "t" + clients, new byte[1], QoS.AT_MOST_ONCE, false, MessageProperties.NONE, origin, 0));
        node.settle();
        return () -> "delivered " + subscriber.messages.size();
    }

    /** A client deletes a retained message, unsubscribes and disconnects. */
    Supplier<String> leave() {
        SteppedClient client = connected(0);
        String topic = "t" + clients;
        subscribe(client, topic, QoS.AT_MOST_ONCE);
        publish(client, topic, "x", true);
        ReasonCode pubAck = publish(client, topic, "", true);
        UnsubAck unsubAck = (UnsubAck) request(client, new Unsubscribe(3, List.of(topic), PropertySet.NONE));
        client.close(null);
        node.settle();
        return () -> pubAck + " " + unsubAck.reasons() + " retained "
                + (node.broker.retained().current(topic) != null) + " sessions "
                + node.broker.registry().size();
    }

    /** A consumer of a work queue gets a message, stays silent and disconnects. */
    Supplier<String> consume() {
        return consume(client -> client.close(null));
    }

    /** The same with a DISCONNECT packet. */
    Supplier<String> consumeAndReturn() {
        return consume(client -> client.write(new Disconnect(ReasonCode.SUCCESS)));
    }

    private Supplier<String> consume(Consumer<SteppedClient> end) {
        SteppedClient client = connected(0);
        String filter = "$share/g/t" + clients;
        subscribe(client, filter, QoS.AT_LEAST_ONCE);
        plugin.delivery.clear();
        node.broker
                .runtime()
                .workQueues()
                .consumers(TopicFilter.parse(filter).orElseThrow())
                .get(0)
                .send(List.of(plugin));
        for (int check = 0; check < 3; check++) {
            node.settle();
            node.elapse(100);
        }
        end.accept(client);
        node.settle();
        return () -> client.messages.size() + " " + plugin.delivery;
    }

    Supplier<String> load() {
        List<Message> loaded = new ArrayList<>();
        store.load(loaded::add);
        return () -> "loaded " + loaded.size();
    }

    Supplier<String> readGauge() {
        node.settle();
        return node.broker.runtime().gauges().get("message_storages.count")::toString;
    }

    Supplier<String> readQuota() {
        node.settle();
        return node.broker.hooks().quotaOf(new Tenant("acme"))::toString;
    }

    @Override
    public void close() {
        node.close();
    }
}
