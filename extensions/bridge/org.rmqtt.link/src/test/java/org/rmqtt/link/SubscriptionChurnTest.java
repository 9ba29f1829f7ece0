package org.rmqtt.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.mqtt.Topics;

/** From local subscriptions to those of a model server, with delays, cuts and snapshots. */
class SubscriptionChurnTest implements RemoteSubscriptions.Server {

    private static final List<String> IN = List.of("a/#", "b/+/c");
    private static final List<String> LEVELS = List.of("a", "b", "c");
    private static final List<String> TOPICS = topics();
    private static final int MAX_FILTERS = 8;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final LocalFilters filters = new LocalFilters();
    private final Interest interest = filters.watch("link", IN, () -> {});
    private final List<String> local = new ArrayList<>();
    private final Set<String> remote = new HashSet<>();
    private final Set<String> forbidden = new HashSet<>();
    private final Queue<Runnable> requests = new ArrayDeque<>();
    private final Queue<Runnable> responses = new ArrayDeque<>();
    private RemoteSubscriptions client = new RemoteSubscriptions(this, remote, removed -> {});
    private long now;

    private static List<String> topics() {
        List<String> all = new ArrayList<>(LEVELS);
        for (int i = 0; i < 12; i++) {
            String parent = all.get(i);
            LEVELS.forEach(level -> all.add(parent + "/" + level));
        }
        return all;
    }

    static IntStream seeds() {
        return IntStream.range(0, 30);
    }

    private static String filter(Random random) {
        List<String> levels = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            levels.add(random.nextInt(5) == 0 ? "+" : LEVELS.get(random.nextInt(3)));
        }
        return String.join("/", levels) + (random.nextInt(6) == 0 ? "/#" : "");
    }

    private static boolean matches(Collection<String> some, String topic) {
        return some.stream().anyMatch(filter -> Topics.matches(filter, topic));
    }

    @Override
    public void subscribe(int packetId, List<String> added, Set<String> withoutRetained) {
        requests.add(() -> {
            added.stream().filter(filter -> !forbidden.contains(filter)).forEach(remote::add);
            List<Integer> codes = added.stream()
                    .map(filter -> forbidden.contains(filter) ? 0x87 : 2)
                    .toList();
            responses.add(() -> client.subscribed(packetId, codes));
        });
    }

    @Override
    public void unsubscribe(int packetId, List<String> removed) {
        requests.add(() -> {
            removed.forEach(remote::remove);
            responses.add(() -> client.unsubscribed(packetId));
        });
    }

    private void tick(long nanos) {
        now += nanos;
        filters.update(now, MAX_FILTERS);
        FilterSet wanted = interest.filters();
        if (wanted != null) {
            client.reconcile(wanted, now);
        }
    }

    private void settle(long nanos) {
        tick(0);
        tick(nanos);
        while (!requests.isEmpty() || !responses.isEmpty()) {
            (requests.isEmpty() ? responses : requests).remove().run();
            tick(0);
        }
    }

    /** The server lists the session before the last requests of the old connection take effect. */
    private void cut() {
        Set<String> listed = Set.copyOf(remote);
        requests.forEach(Runnable::run);
        requests.clear();
        responses.clear();
        client = new RemoteSubscriptions(this, listed, removed -> {});
    }

    private void add(String filter) {
        local.add(filter);
        filters.added(filter);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSubscribedTopicHasNoGap(int seed) {
        Random random = new Random(seed);
        filters.reset(List.of());
        Set<String> promised = new HashSet<>();
        for (int step = 0; step < 1500; step++) {
            switch (random.nextInt(12)) {
                case 0, 1 -> add(filter(random));
                case 2, 3 -> {
                    for (int i = random.nextInt(local.size() / 4 + 2); i > 0 && !local.isEmpty(); i--) {
                        filters.removed(local.remove(random.nextInt(local.size())));
                    }
                }
                case 4 -> filters.reset(List.copyOf(local));
                case 5 -> cut();
                case 6, 7 -> tick(random.nextInt(4) * SECOND);
                case 8 -> {
                    settle(0);
                    TOPICS.stream()
                            .filter(topic -> matches(IN, topic) && matches(local, topic))
                            .forEach(promised::add);
                }
                default -> {
                    Queue<Runnable> next = random.nextBoolean() ? requests : responses;
                    if (!next.isEmpty()) {
                        next.remove().run();
                    }
                }
            }
            promised.removeIf(topic -> !matches(local, topic));
            assertThat(promised).as("step %d", step).allMatch(topic -> matches(remote, topic));
        }
        settle(0);
        cut();
        settle(LocalFilters.LINGER_NANOS);
        long distinct = local.stream()
                .distinct()
                .filter(filter -> !Interest.intersect(List.of(filter), IN).isEmpty())
                .count();
        for (String topic : TOPICS) {
            assertThat(matches(remote, topic))
                    .as(topic)
                    .isEqualTo(matches(IN, topic) && (distinct > MAX_FILTERS || matches(local, topic)));
        }
    }

    @Test
    void nothingIsUnsubscribedBeforeTheSubscriptionsAreKnown() {
        remote.add("a/b");
        cut();
        settle(60 * SECOND);
        assertThat(remote).containsExactly("a/b");
        filters.reset(List.of());
        settle(0);
        assertThat(remote).isEmpty();
    }

    @Test
    void aFilterOutlivesItsLastSubscription() {
        filters.reset(List.of("a/b", "a/b"));
        settle(0);
        filters.removed("a/b");
        settle(60 * SECOND);
        filters.removed("a/b");
        settle(9 * SECOND);
        assertThat(remote).containsExactly("a/b");
        settle(SECOND);
        assertThat(remote).isEmpty();
    }

    @Test
    void theSingleFiltersStayWhileAllTopicsAreRefused() {
        forbidden.add("a/#");
        filters.reset(List.of("a/b"));
        settle(0);
        IntStream.range(0, MAX_FILTERS).forEach(i -> add("a/" + i));
        settle(0);
        assertThat(remote).containsExactlyInAnyOrder("a/b", "b/+/c");
        assertThat(client.warning()).containsIgnoringCase("a/# on the server: not authorized");
        forbidden.clear();
        settle(5 * SECOND);
        assertThat(remote).containsExactlyInAnyOrderElementsOf(IN);
        assertThat(client.warning()).isEmpty();
    }

    @Test
    void aRevokedSubscriptionIsReportedAndRestored() {
        filters.reset(List.of("a/b", "a/c"));
        settle(0);
        client.counted(remote.size());
        tick(0);
        assertThat(requests).isEmpty();

        forbidden.add("a/b");
        remote.remove("a/b");
        client.counted(remote.size());
        settle(0);
        assertThat(client.warning()).contains("a/b");
        forbidden.clear();
        settle(5 * SECOND);
        assertThat(remote).containsExactlyInAnyOrder("a/b", "a/c");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aFilterSetCoversWhatOneOfItsFiltersCovers(int seed) {
        Random random = new Random(seed);
        List<String> some = IntStream.range(0, 4).mapToObj(i -> filter(random)).toList();
        List<String> asked = new ArrayList<>(TOPICS);
        Collections.addAll(asked, "#", "$SYS/a", "/a", "a/");
        IntStream.range(0, 50).forEach(i -> asked.add(filter(random)));
        FilterSet set = new FilterSet(some);
        assertThat(asked)
                .allMatch(text -> set.covers(text) == some.stream().anyMatch(filter -> Topics.covers(filter, text)));
    }
}
