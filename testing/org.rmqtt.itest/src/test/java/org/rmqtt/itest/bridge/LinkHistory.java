package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.rmqtt.bench.cluster.LinkProxy.Mode;
import org.rmqtt.itest.bridge.LinkMesh.Edge;
import org.rmqtt.itest.bridge.Numbers.Step;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.test.support.Await;

/** One seeded sequence of events on two or three linked sites, and the model of what each site must have afterwards. */
final class LinkHistory {

    private static final int EVENT_TOPICS = 3;
    private static final int STATE_TOPICS = 6;

    /** The payload of every message that no grant lets cross. */
    private static final String LOCAL = "local to ";

    /** A subscription at one site, as another site sees it. */
    private record Route(int from, int to, String topic) {}

    private record Event(int site, String topic, String payload) {}

    private final LinkMesh mesh;
    private final Random random;
    private final int sites;
    private final List<Edge> edges;
    private final String root;
    private final String optional;
    private final String secret;
    private final String subscriber;
    private final List<String> log = new ArrayList<>();

    private final Set<Route> subscribed = new LinkedHashSet<>();

    /** The subscriptions that the publishing site is known to have learned. */
    private final Set<Route> effective = new HashSet<>();

    private final Set<Event> expected = new LinkedHashSet<>();
    private final Set<Event> received = new HashSet<>();
    private final Map<String, String> state = new TreeMap<>();
    private int payloads;

    LinkHistory(LinkMesh mesh, long seed, int sites) {
        this.mesh = mesh;
        this.random = new Random(seed * LinkMesh.SITES + sites);
        this.sites = sites;
        this.edges = mesh.edges.stream().filter(edge -> edge.hub < sites).toList();
        this.subscriber = "seed" + seed + "-" + sites;
        this.root = (sites == 2 ? "pair/" : "mesh/") + subscriber;
        this.optional = "optional/" + subscriber;
        this.secret = "private/" + subscriber;
    }

    /** The steps so far, one per line. */
    String describe() {
        return String.join("\n", log);
    }

    void run() throws Exception {
        for (int site = 0; site < sites; site++) {
            for (String topic : List.of(root + "/state/#", root + "/end", event(0))) {
                subscribe(site, topic);
            }
            asSubscriber(site, client -> {
                client.subscribe(optional, 2);
                client.subscribe(secret + "/#", 2);
            });
        }
        for (Step step : plan()) {
            step.run();
        }
        for (Edge edge : edges) {
            mesh.set(edge, Mode.OPEN);
        }
        awaitSubscriptions();
        checkMessages();
        checkRetained();
    }

    private List<Step> plan() {
        List<Step> steps = new ArrayList<>(List.of(() -> restart(true), () -> restart(false)));
        steps.addAll(Collections.nCopies(20, this::publish));
        steps.addAll(Collections.nCopies(30, this::writeState));
        steps.addAll(Collections.nCopies(8, this::changeSubscription));
        steps.addAll(Collections.nCopies(12, this::changeUplink));
        steps.addAll(Collections.nCopies(4, this::edit));
        steps.addAll(Collections.nCopies(10, this::publishOutsideGrants));
        Collections.shuffle(steps, random);
        return steps;
    }

    private String event(int number) {
        return root + "/event/" + number;
    }

    private Edge anyEdge() {
        return edges.get(random.nextInt(edges.size()));
    }

    private Peer publisher(int site) throws IOException {
        return Peer.of(5, "publisher").connect(mesh.site(site).port());
    }

    private interface Action {
        void run(Peer client) throws IOException;
    }

    /** Connects a site's persistent subscriber. What it does not take stays in its session. */
    private void asSubscriber(int site, Action action) throws IOException {
        try (Peer client =
                Peer.of(5, subscriber).resume().connect(mesh.site(site).port())) {
            action.run(client);
        }
    }

    private void subscribe(int site, String topic) throws IOException {
        asSubscriber(site, client -> assertThat(client.subscribe(topic, 2)).isEqualTo(2));
        for (int from = 0; from < sites; from++) {
            if (from != site) {
                subscribed.add(new Route(from, site, topic));
            }
        }
        awaitSubscriptions();
    }

    private void awaitSubscriptions() {
        for (Route route : subscribed) {
            Edge edge = mesh.between(route.from(), route.to());
            if (edge.isUp && effective.add(route)) {
                SiteLinks.awaitRoute(
                        mesh.site(route.from()).api, edge.name, route.topic().replace('#', '0'), true);
            }
        }
    }

    private void changeSubscription() throws IOException {
        int site = random.nextInt(sites);
        String topic = event(random.nextInt(EVENT_TOPICS));
        if (subscribed.removeIf(route -> route.to() == site && route.topic().equals(topic))) {
            log.add("site " + site + " unsubscribes from " + topic);
            effective.retainAll(subscribed);
            expected.removeIf(event -> event.site() == site && event.topic().equals(topic));
            asSubscriber(site, client -> client.unsubscribe(topic));
        } else {
            log.add("site " + site + " subscribes to " + topic);
            subscribe(site, topic);
        }
    }

    private void publish() throws IOException {
        int site = random.nextInt(sites);
        String topic = event(random.nextInt(EVENT_TOPICS));
        try (Peer client = publisher(site)) {
            for (int i = random.nextInt(1, 6); i > 0; i--) {
                String payload = Integer.toString(payloads++);
                assertThat(client.publish(topic, random.nextInt(1, 3), payload)).isLessThan(0x80);
                for (int to = 0; to < sites; to++) {
                    if (effective.contains(new Route(site, to, topic))) {
                        expected.add(new Event(to, topic, payload));
                    }
                }
            }
        }
        log.add("site " + site + " publishes to " + topic + ", up to " + (payloads - 1));
    }

    private void writeState() throws IOException {
        int site = random.nextInt(sites);
        String topic = root + "/state/" + random.nextInt(STATE_TOPICS);
        String payload = random.nextInt(4) == 0 ? "" : "v" + payloads++;
        int qos = random.nextInt(2);
        log.add("site " + site + " retains '" + payload + "' on " + topic + " with QoS " + qos);
        try (Peer client = publisher(site)) {
            client.retain(topic, qos, payload);
            // its acknowledgement says that a value of QoS 0 is persisted too
            client.retain(secret + "/" + site, 1, LOCAL + site);
        }
        state.compute(topic, (key, old) -> payload.isEmpty() ? null : payload);
        long written = System.currentTimeMillis();
        Await.until("the next write is a later one", () -> System.currentTimeMillis() > written);
    }

    private void publishOutsideGrants() throws IOException {
        int site = random.nextInt(sites);
        boolean isGranted = mesh.edges.stream().anyMatch(edge -> edge.hub == site && edge.grantsOptional);
        log.add("site " + site + " publishes outside the grants");
        try (Peer client = publisher(site)) {
            client.publish(secret + "/event", 1, LOCAL + site);
            client.publish(optional, 1, isGranted ? "granted" : LOCAL + site);
        }
    }

    private void changeUplink() {
        Edge edge = anyEdge();
        Mode mode = !edge.isUp ? Mode.OPEN : random.nextBoolean() ? Mode.CUT : Mode.SILENT;
        log.add("the uplink of " + edge.name + " is " + mode);
        mesh.set(edge, mode);
        awaitSubscriptions();
    }

    private void edit() throws IOException {
        Edge edge = anyEdge();
        edge.maxMessages++;
        if (random.nextBoolean()) {
            log.add("the link " + edge.name + " gets another limit");
            mesh.apply(edge.dialer);
            return;
        }
        edge.grantsOptional = !edge.grantsOptional;
        log.add("the grant " + edge.name + (edge.grantsOptional ? " is widened" : " is narrowed"));
        mesh.apply(edge.hub);
        if (!edge.grantsOptional) {
            SiteLinks.awaitRoute(mesh.site(edge.hub).api, edge.name, optional, false);
        }
    }

    private void restart(boolean isCrash) throws Exception {
        int site = random.nextInt(sites);
        log.add("site " + site + (isCrash ? " crashes" : " restarts"));
        Bridged broker = mesh.site(site);
        if (!isCrash) {
            broker.process.terminate();
        }
        broker.close();
        broker.start();
    }

    /** A link's queue is in order, so a last message from each site proves that nothing else is on its way. */
    private void checkMessages() throws IOException {
        for (int site = 0; site < sites; site++) {
            try (Peer client = publisher(site)) {
                client.publish(root + "/end", 1, Integer.toString(site));
            }
        }
        for (int each = 0; each < sites; each++) {
            int site = each;
            asSubscriber(site, client -> readToTheEnd(site, client));
        }
        assertThat(expected).isNotEmpty();
        assertThat(expected.stream().filter(event -> !received.contains(event)))
                .as("acknowledged and missing")
                .isEmpty();
        assertThat(received.stream()
                        .filter(event -> event.payload().startsWith(LOCAL)
                                && !event.payload().equals(LOCAL + event.site())))
                .as("received outside a grant")
                .isEmpty();
    }

    private void readToTheEnd(int site, Peer client) throws IOException {
        Set<String> ended = new HashSet<>();
        while (ended.size() < sites) {
            Peer.Delivery next = client.take();
            received.add(new Event(site, next.topic(), next.text()));
            if (next.topic().equals(root + "/end")) {
                ended.add(next.text());
            }
        }
    }

    private void checkRetained() {
        for (int each = 0; each < sites; each++) {
            int site = each;
            Await.until(
                    "site " + site + " retains the last writes " + state,
                    () -> mesh.retained(site, root + "/state"),
                    state::equals);
            assertThat(mesh.retained(site, secret).keySet()).isSubsetOf(secret + "/" + site);
        }
    }
}
