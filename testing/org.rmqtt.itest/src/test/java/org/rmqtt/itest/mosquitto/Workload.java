package org.rmqtt.itest.mosquitto;

import static org.rmqtt.test.support.Await.await;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;
import org.awaitility.core.ConditionTimeoutException;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** The same clients for either broker, and a count of everything that happens to them. */
final class Workload implements AutoCloseable {
    private static final List<String> TOPICS = List.of(
            "a",
            "a/1",
            "a/2",
            "b/1",
            "b/2",
            "site/a/1",
            "site/b/2",
            "u/bob",
            "u/dev-ada",
            "u/dev-0-bob/x",
            "$app/1",
            "$SYS/broker/connection/other/state",
            "$SYS/broker/fake");
    private static final List<String> FILTERS =
            List.of("#", "a/+", "a/1", "b/#", "u/#", "$app/#", "$SYS/broker/connection/#", "$SYS/broker/fake");
    private static final List<String> HUB_TOPICS =
            List.of("a", "a/1", "a/2", "b/1", "c/1", "far/a", "far/a/1", "far/b/2", "far/u/1");
    private static final int CONNACK = 2;
    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("rmqtt.mosquitto.patience", 120));

    /** Each event with the number of times that it happened. */
    final Map<String, Integer> events = new TreeMap<>();

    private final Scenario scenario;
    private final SSLContext tls = SSLContext.getInstance("TLS");
    private final Map<String, Client> clients = new LinkedHashMap<>();
    private final boolean keepsMountPoint;
    private String phase = "1: ";

    private record Client(Peer peer, boolean isMounted) {}

    /** Mosquitto 2.0.11 has a bug: it does not remove the mount point from the topics that it delivers. */
    Workload(Scenario scenario, boolean keepsMountPoint) throws Exception {
        this.keepsMountPoint = keepsMountPoint;
        this.scenario = scenario;
        X509Bundle certificate = Certificates.AUTHORITY.client(Scenario.SUBJECT);
        tls.init(
                certificate.toKeyManagerFactory().getKeyManagers(),
                Certificates.AUTHORITY.trust().getTrustManagers(),
                null);
    }

    private void count(String event) {
        events.merge(phase + event, 1, Integer::sum);
    }

    private Peer admin(int level, String role, boolean resumes) throws IOException {
        Peer.Setup setup = Peer.of(level, "dev-" + role).credentials(Scenario.ADMIN, "secret");
        return (resumes ? setup.resume() : setup)
                .connect(scenario.listeners.get(0).port());
    }

    /** Leaves sessions and messages in every state for {@code mosquitto.db}, while the hub is unreachable. */
    void leaveState() throws IOException {
        try (Peer old = admin(4, "old", true);
                Peer modern = admin(5, "modern", true);
                Peer publisher = admin(5, "publisher", true)) {
            old.subscribe("a/#", 1);
            modern.subscribe(Props.none().number(Props.SUBSCRIPTION_ID, 300), "b/+", 2);
            publisher.publish("b/1", 2, "released");
            modern.ack(5, modern.receive().id(), 0);
            modern.await(6);
            publisher.publish("a/1", 1, "in flight");
            old.receive();
            old.disconnect();
            modern.disconnect();
            for (int qos = 0; qos <= 2; qos++) {
                publisher.publish("a/2", qos, "queued " + qos);
                publisher.publish("b/2", qos, "queued " + qos, Props.none().text(Props.CONTENT_TYPE, "text/plain"));
            }
            publisher.retain("u/kept", 1, "retained");
            publisher.sendPublish(4, "b/1", 7, Props.none(), "unreleased");
            publisher.awaitAck(5, 7);
            publisher.disconnect();
        }
    }

    /** Call it before the broker starts. */
    void watchHub() throws IOException {
        Peer hub = Peer.of(4, "observer").connect(scenario.hubPort);
        clients.put("hub", new Client(hub, false));
        hub.retain("marker/in", 1, "marker 0");
        hub.retain("u/9", 1, "retained at the hub");
        hub.subscribe(Props.none(), 2, "#", "$SYS/broker/connection/#");
    }

    /**
     * Runs all clients.
     *
     * @param reference what Mosquitto did; empty for Mosquitto itself, whose single thread has routed a message before it answers a ping
     */
    void run(Map<String, Integer> reference) throws IOException {
        Peer admin = admin(4, "admin", false);
        if (scenario.hasBridge) {
            // subscribes only when the bridge is up, so that it sees the same retained messages each time
            admin.subscribe("marker/in", 2);
            admin.take();
            roundTrip(admin);
        }
        if (scenario.isPersistent) {
            resumeSessions();
        }
        clients.put("admin", new Client(admin, false));
        admin.subscribe(Props.none(), 2, "#", "$app/#", "$SYS/broker/connection/#", "$SYS/broker/fake");
        Map<String, Peer> connected = connectAll();
        connected.forEach((name, peer) -> count(name + " connects"));
        for (Map.Entry<String, Peer> each : connected.entrySet()) {
            subscribe(each.getKey(), each.getValue());
        }
        for (Map.Entry<String, Peer> each : connected.entrySet()) {
            for (String topic : TOPICS) {
                each.getValue().publish(topic, 1, each.getKey());
            }
            each.getValue().publish("a/1", 1, "x".repeat(101));
        }
        if (scenario.hasBridge) {
            for (String topic : HUB_TOPICS) {
                clients.get("hub").peer().publish(topic, 2, "from the hub");
            }
        }
        settle(admin, reference);
        clients.keySet().removeAll(connected.keySet());
        phase = "2: ";
        for (Peer peer : connected.values()) {
            // a protocol error, so that the will is due when the connection has closed
            peer.raw().send(new byte[] {0, 0});
            peer.closedWith();
            peer.close();
        }
        settle(admin, reference);
    }

    private void resumeSessions() throws IOException {
        Peer publisher = admin(5, "publisher", true);
        publisher.ack(6, 7, 0);
        count("PUBCOMP " + publisher.awaitAck(7, 7));
        publisher.disconnect();
        for (String role : List.of("old", "modern")) {
            Peer peer = admin(role.equals("old") ? 4 : 5, role, true);
            count(role + " has a session: " + peer.sessionPresent());
            if (role.equals("modern")) {
                peer.ack(7, peer.await(6).shortAt(0), 0);
            }
            clients.put(role, new Client(peer, false));
        }
    }

    private Map<String, Peer> connectAll() throws IOException {
        Map<String, Peer> connected = new LinkedHashMap<>();
        for (int i = 0; i < scenario.listeners.size(); i++) {
            Scenario.Listener listener = scenario.listeners.get(i);
            Map<String, Peer.Setup> setups = new LinkedHashMap<>();
            for (String user : Arrays.asList(Scenario.USERS.get(0), Scenario.USERS.get(1), "stranger", null)) {
                String id = "dev-" + i + "-" + user;
                setups.put(id, Peer.of(4, id).credentials(user, user == null ? null : "secret"));
            }
            setups.put(i + " other password", Peer.of(4, "dev-other" + i).credentials("bob", "other"));
            setups.put(i + " no password", Peer.of(4, "dev-none" + i).credentials("dev-ada", null));
            setups.put(i + " no prefix", Peer.of(4, "plain" + i).credentials("dev-ada", "secret"));
            setups.put(i + " no client id", Peer.of(4, "").credentials("dev-ada", "secret"));
            int number = 0;
            for (Map.Entry<String, Peer.Setup> each : setups.entrySet()) {
                String will = List.of("a/1", "$SYS/broker/connection/site/state", "b/2")
                        .get(number++ % 3);
                Peer peer = each.getValue()
                        .will(will, "will of " + each.getKey(), 1, false)
                        .dial(socket(listener));
                if (peer.await(CONNACK).at(1) == 0) {
                    connected.put(each.getKey(), peer);
                    clients.put(each.getKey(), new Client(peer, listener.isMounted()));
                } else {
                    peer.close();
                }
            }
        }
        // with use_username_as_clientid, a client takes over the session of another
        for (String name : List.copyOf(connected.keySet())) {
            try {
                connected.get(name).ping();
            } catch (IOException e) {
                count(name + " is taken over");
                clients.remove(name);
                connected.remove(name).close();
            }
        }
        return connected;
    }

    private Socket socket(Scenario.Listener listener) throws IOException {
        InetAddress local = InetAddress.getLoopbackAddress();
        return listener.isTls()
                ? tls.getSocketFactory().createSocket(local, listener.port())
                : new Socket(local, listener.port());
    }

    private void subscribe(String name, Peer peer) throws IOException {
        for (String filter : FILTERS) {
            count(name + " subscribes to " + filter + ": " + peer.subscribe(filter, 1));
        }
        // nobody publishes there, since either broker picks the member of a group in its own way
        boolean mayJoin = peer.subscribe("$share/g/b/9/1", 1) == 1;
        boolean maySubscribe = peer.subscribe("b/9/1", 1) == 1;
        if (mayJoin) {
            count(name + " joins a group" + (maySubscribe ? "" : " only"));
        }
        if (!clients.get(name).isMounted()) {
            // Mosquitto 2.0.11 does not apply the mount point to UNSUBSCRIBE
            peer.unsubscribe("#", "b/#");
        }
    }

    /** Sends a marker across the bridge in both directions, behind all earlier messages. */
    private void roundTrip(Peer admin) throws IOException {
        Peer hub = clients.get("hub").peer();
        for (Peer from : List.of(admin, hub)) {
            from.publish(from == admin ? "marker/out" : "marker/in", 2, "barrier");
            String name = from == admin ? "hub" : "admin";
            Peer to = from == admin ? hub : admin;
            String topic = from == admin ? "marker/out" : "marker/in";
            Peer.Delivery next;
            do {
                next = to.take();
                record(name, next, false);
            } while (!next.topic().equals(topic) || !next.text().equals("barrier"));
        }
    }

    /** Waits for the events of this phase; the caller's comparison reports those that do not come. */
    private void settle(Peer admin, Map<String, Integer> reference) throws IOException {
        List<String> expected = reference.keySet().stream()
                .filter(event -> event.compareTo(phase + Character.MAX_VALUE) < 0 && event.contains(" receives "))
                .toList();
        try {
            await("the deliveries of Mosquitto").atMost(PATIENCE).until(() -> {
                drain();
                return events.keySet().containsAll(expected);
            });
        } catch (ConditionTimeoutException e) {
            count("timeout");
        }
        if (scenario.hasBridge) {
            roundTrip(admin);
            roundTrip(admin);
        }
        drain();
    }

    private void drain() throws IOException {
        for (Map.Entry<String, Client> each : clients.entrySet()) {
            Peer peer = each.getValue().peer();
            for (boolean isQuiet = false; !isQuiet; ) {
                isQuiet = true;
                peer.ping();
                for (Peer.Delivery next = peer.poll(); next != null; next = peer.poll()) {
                    isQuiet = false;
                    record(each.getKey(), next, each.getValue().isMounted());
                }
            }
        }
    }

    private void record(String name, Peer.Delivery delivery, boolean isMounted) {
        if (delivery.topic().startsWith("marker/")) {
            return;
        }
        String topic = delivery.topic().substring(isMounted && keepsMountPoint ? Scenario.MOUNT_POINT.length() : 0);
        String event = name + " receives " + topic + ": " + delivery.text();
        if (delivery.text().startsWith("retained")) {
            // the import says that a bridge sends these at other times
            events.put("1: " + event, 1);
        } else if (delivery.text().matches("queued.*|in flight") && !name.equals("hub")) {
            count(event + " with flags " + delivery.first() + " "
                    + delivery.props().all(Props.SUBSCRIPTION_ID)
                    + delivery.props().all(Props.CONTENT_TYPE));
        } else {
            count(event);
        }
    }

    @Override
    public void close() throws IOException {
        for (Client client : new ArrayList<>(clients.values())) {
            client.peer().close();
        }
    }
}
