package org.rmqtt.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.api.plugin.Interception;

/** A subscription that was acknowledged before a message was published is in effect on the other side when the message arrives. */
class InterestOrderTest {

    private static final List<String> IN = List.of("reply/#");
    private static final int MAX_FILTERS = 12;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long NEVER = TimeUnit.DAYS.toNanos(365);
    private static final int STEPS = 2000;

    /** The index is that of its command. */
    private record Subscription(String filter, int index) {}

    private record Command(Subscription subscription, boolean isAdded) {}

    /** A message, with the subscriptions that were acknowledged before it. */
    private record Request(List<Subscription> earlier) {}

    private final List<Command> log = new ArrayList<>();
    private final List<Subscription> live = new ArrayList<>();
    private final Node dataNode = new Node();
    private final Node controlNode = new Node();
    private final Queue<Request> backlog = new ArrayDeque<>();
    private long now;
    private int published;
    private int arrived;

    /** Applies the log at its own pace. */
    private final class Node {
        final LocalFilters filters = new LocalFilters();
        final List<String> state = new ArrayList<>();
        int applied;

        void apply(int commands) {
            for (int i = 0; i < commands && applied < log.size(); i++) {
                Command command = log.get(applied++);
                String filter = command.subscription.filter;
                if (command.isAdded) {
                    state.add(filter);
                    filters.added(filter);
                } else {
                    state.remove(filter);
                    filters.removed(filter);
                }
                filters.applied(applied);
            }
        }

        void reset() {
            filters.reset(List.copyOf(state));
            filters.applied(applied);
        }
    }

    static IntStream seeds() {
        return IntStream.range(0, 20);
    }

    private static void runNext(Queue<Runnable> queue) {
        if (!queue.isEmpty()) {
            queue.remove().run();
        }
    }

    /** One step of the clients and the nodes of the subscribing side. */
    private void churn(Random random) {
        Node node = random.nextBoolean() ? dataNode : controlNode;
        switch (random.nextInt(16)) {
            case 0, 1, 2 -> subscribe((random.nextInt(4) == 0 ? "other/" : "reply/") + random.nextInt(30));
            case 3, 4, 5 -> {
                if (!live.isEmpty()) {
                    log.add(new Command(live.remove(random.nextInt(live.size())), false));
                }
            }
            case 6, 7, 8, 9, 10 -> node.apply(1 + random.nextInt(3));
            case 11, 12, 13 -> publish();
            case 14 -> {
                now += random.nextInt(8) * SECOND;
                node.filters.update(now, MAX_FILTERS);
            }
            default -> {
                if (random.nextInt(20) == 0) {
                    node.reset();
                }
            }
        }
    }

    private void subscribe(String filter) {
        Subscription subscription = new Subscription(filter, log.size());
        live.add(subscription);
        log.add(new Command(subscription, true));
    }

    /** SUBACK waits for all nodes. */
    private void publish() {
        published++;
        backlog.add(new Request(log.subList(0, Math.min(dataNode.applied, controlNode.applied)).stream()
                .filter(Command::isAdded)
                .map(Command::subscription)
                .filter(live::contains)
                .toList()));
    }

    private void arrive(Request request, Collection<String> inEffect, Set<String> refused) {
        arrived++;
        FilterSet filters = new FilterSet(inEffect);
        assertThat(request.earlier.stream().filter(live::contains).map(Subscription::filter))
                .allMatch(filter -> filters.covers(filter) || !filter.startsWith("reply/") || refused.contains(filter));
    }

    /** The connections of a dialing side, as its subscriptions and messages travel to the server. */
    private final class Upstream implements RemoteSubscriptions.Server {
        final Set<String> refused = Set.of("reply/7");
        final Set<String> session;
        final Queue<Runnable> requests = new ArrayDeque<>();
        final Queue<Runnable> responses = new ArrayDeque<>();
        final Interest interest = dataNode.filters.watch("site", IN, () -> {});
        final RemoteSubscriptions subscriptions;
        final SubscribeAhead ahead;

        Upstream(Set<String> session) {
            this.session = session;
            subscriptions = new RemoteSubscriptions(this, session, removed -> {});
            ahead = new SubscribeAhead(dataNode.filters.cursor(IN), this::refresh, subscriptions, NEVER);
        }

        private FilterSet refresh() {
            dataNode.filters.refresh(interest, now);
            return Objects.requireNonNull(interest.filters());
        }

        @Override
        public void subscribe(int packetId, List<String> filters, Set<String> withoutRetained) {
            requests.add(() -> {
                filters.stream().filter(filter -> !refused.contains(filter)).forEach(session::add);
                List<Integer> codes = filters.stream()
                        .map(filter -> refused.contains(filter) ? 0x87 : 2)
                        .toList();
                responses.add(() -> subscriptions.subscribed(packetId, codes));
            });
        }

        @Override
        public void unsubscribe(int packetId, List<String> filters) {
            requests.add(() -> {
                filters.forEach(session::remove);
                responses.add(() -> subscriptions.unsubscribed(packetId));
            });
        }

        void send(int messages) throws Exception {
            if (!backlog.isEmpty() && ahead.prepare(now)) {
                for (int i = 0; i < messages && !backlog.isEmpty(); i++) {
                    Request request = backlog.remove();
                    requests.add(() -> arrive(request, session, refused));
                }
            }
            FilterSet filters = interest.filters();
            if (filters != null) {
                subscriptions.reconcile(filters, now);
            }
        }

        Upstream reconnect() {
            requests.forEach(Runnable::run);
            dataNode.filters.unwatch(interest);
            return new Upstream(session);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void fromTheDialingSide(int seed) throws Exception {
        Random random = new Random(seed);
        dataNode.reset();
        Upstream link = new Upstream(new HashSet<>());
        for (int step = 0; step < STEPS; step++) {
            churn(random);
            switch (random.nextInt(4)) {
                case 0 -> link.send(random.nextInt(4));
                case 1, 2 -> runNext(link.requests);
                default -> runNext(link.responses);
            }
            link = random.nextInt(200) == 0 ? link.reconnect() : link;
        }
        for (int step = 0; step < STEPS; step++) {
            link.send(1);
            runNext(link.requests);
            runNext(link.responses);
        }
        assertThat(arrived).isEqualTo(published);
    }

    /** The connections of an accepting side, which reach different nodes, as its announcements and messages travel to the dialing side. */
    private final class Downstream {
        final Queue<Runnable> announcements = new ArrayDeque<>();
        final Queue<Runnable> requests = new ArrayDeque<>();
        final Queue<Runnable> feedChanges = new ArrayDeque<>();
        final Queue<Request> inFlight = new ArrayDeque<>();
        final Queue<Long> stamps = new ArrayDeque<>();
        final InterestStamps stage = new InterestStamps(dataNode.filters.cursor(IN));
        final InterestBarrier barrier = new InterestBarrier(
                index -> requests.add(() -> controlNode.filters.demand("control", index, now)), () -> now, NEVER);
        final Interest interest = controlNode.filters.watch("control", IN, this::announce);
        Set<String> feed = Set.of();
        CompletableFuture<?> delay = CompletableFuture.completedFuture(null);

        Downstream() {
            controlNode.filters.refresh(interest, now);
            runNext(announcements);
        }

        private void announce() {
            Set<String> filters = Objects.requireNonNull(interest.filters()).filters();
            long index = interest.index();
            announcements.add(() -> {
                CompletableFuture<Void> applied = new CompletableFuture<>();
                feedChanges.add(() -> {
                    feed = filters;
                    applied.complete(null);
                });
                barrier.announced(index, applied);
            });
        }

        void send() {
            if (!backlog.isEmpty()) {
                inFlight.add(backlog.remove());
                List<UserProperty> users = stamp(stage, message()).properties().userProperties();
                stamps.add(
                        users.isEmpty() ? 0 : InterestStamps.parse(users.get(0).value()));
            }
        }

        void receive() {
            if (!inFlight.isEmpty() && delay.isDone()) {
                CompletionStage<?> next = barrier.delay(stamps.element());
                if (next == null) {
                    stamps.remove();
                    arrive(inFlight.remove(), feed, Set.of());
                } else {
                    delay = next.toCompletableFuture();
                }
            }
        }

        void step(Random random) {
            switch (random.nextInt(7)) {
                case 0 -> send();
                case 1 -> runNext(announcements);
                case 2 -> runNext(requests);
                case 3 -> runNext(feedChanges);
                default -> receive();
            }
        }

        Downstream reconnect() {
            inFlight.addAll(backlog);
            backlog.clear();
            backlog.addAll(inFlight);
            controlNode.filters.unwatch(interest);
            return new Downstream();
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void fromTheAcceptingSide(int seed) {
        Random random = new Random(seed);
        dataNode.reset();
        controlNode.reset();
        Downstream link = new Downstream();
        for (int step = 0; step < STEPS; step++) {
            churn(random);
            link.step(random);
            link.step(random);
            link = random.nextInt(200) == 0 ? link.reconnect() : link;
        }
        controlNode.apply(log.size());
        controlNode.filters.update(now, MAX_FILTERS);
        for (int step = 0; step < 5 * STEPS; step++) {
            link.step(random);
        }
        assertThat(arrived).isEqualTo(published);
    }

    private static Message message(UserProperty... users) {
        return new Message(
                "ask",
                new byte[0],
                QoS.AT_MOST_ONCE,
                false,
                new MessageProperties(false, MessageProperties.NO_EXPIRY, null, null, null, List.of(users)),
                new Origin(Origin.Kind.CUSTOM, 1, "client", null, null),
                0);
    }

    private static Message stamp(InterestStamps stage, Message message) {
        return stage.onDeliver(message) instanceof Interception.Replace replacement ? replacement.message() : message;
    }

    @Test
    void onlyANewFilterOfTheLinkNeedsAnAnnouncement() {
        dataNode.reset();
        dataNode.filters.update(now, MAX_FILTERS);
        NewFilters.Cursor cursor = dataNode.filters.cursor(IN);
        assertThat(cursor.poll()).isZero();
        List.of("reply/1", "other/1", "reply/1").forEach(this::subscribe);
        dataNode.apply(log.size());
        assertThat(cursor.poll()).isEqualTo(1);
        assertThat(cursor.poll()).isEqualTo(NewFilters.NONE);

        subscribe("reply/2");
        IntStream.range(2, 5000).forEach(i -> subscribe("other/" + i));
        dataNode.apply(log.size());
        assertThat(cursor.poll()).as("after an overflow").isEqualTo(log.size());
    }

    @Test
    void aClientNeitherForgesAStampNorLosesAProperty() {
        InterestStamps stage = new InterestStamps(dataNode.filters.cursor(IN));
        stamp(stage, message());
        UserProperty own = new UserProperty(InterestStamps.PROPERTY, "99");
        Message sent = stamp(stage, message(own));
        assertThat(sent.properties().userProperties())
                .containsExactly(own, new UserProperty(InterestStamps.PROPERTY, "0"));
        assertThat(InterestStamps.remove(sent).properties().userProperties()).containsExactly(own);
    }

    @Test
    void aStalledQueueDelaysOneMessageUntilTheTimeout() {
        InterestBarrier barrier = new InterestBarrier(index -> {}, () -> now, SECOND);
        CompletableFuture<Void> applied = new CompletableFuture<>();
        barrier.announced(5, applied);
        CompletionStage<?> delay = Objects.requireNonNull(barrier.delay(5));
        assertThat(barrier.checkTimeout()).isFalse();
        now += SECOND;
        assertThat(barrier.checkTimeout()).isTrue();
        assertThat(delay.toCompletableFuture()).isDone();
        assertThat(barrier.delay(6)).isNull();
        applied.complete(null);
        assertThat(barrier.delay(7)).isNotNull();
    }
}
