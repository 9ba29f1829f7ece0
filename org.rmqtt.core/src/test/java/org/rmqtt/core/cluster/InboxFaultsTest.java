package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.core.state.Command;
import org.rmqtt.core.state.InboxPlace;
import org.rmqtt.test.support.Seeds;

/** Whatever happens to one node at a time, each session gets every acknowledged message, and a publisher's in their order. */
class InboxFaultsTest {
    private static final int STEPS = Integer.getInteger("rmqtt.inboxes.steps", 60);

    /** Not enough for all messages. */
    private static final long LITTLE_MEMORY = 28 * 1024;

    private static final List<String> CLIENTS = TestCluster.CLIENTS.subList(0, 6);

    private final List<String> story = new ArrayList<>();
    private final Map<Long, MemoryJournal> disks = new HashMap<>();
    private boolean isShort;

    /** A node lost its disk, came back, and counted as a copy without having anything. */
    private static final long LOST_DISK = 117;

    static List<Long> seeds() {
        List<Long> seeds = new ArrayList<>(Seeds.rounds("rmqtt.inboxes.rounds", 5));
        seeds.add(LOST_DISK);
        return seeds;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everySessionGetsWhatWasAcknowledged(long seed) {
        boolean hasDisks = seed % 2 == 0;
        isShort = seed % 4 == 0;
        tell(isShort ? "with disks and little memory" : hasDisks ? "with disks" : "without disks");
        try (TestCluster nodes = new TestCluster(3)) {
            if (hasDisks) {
                nodes.all().keySet().forEach(node -> use(nodes.node(node), new MemoryJournal(Runnable::run)));
            }
            nodes.keepCopies();
            Random random = new Random(seed);
            Map<String, CompletableFuture<Void>> published = new LinkedHashMap<>();
            CLIENTS.forEach(client -> {
                long first = 1 + random.nextInt(3);
                tell(client + " is at " + first);
                nodes.connect(client, first);
            });
            awaitCopies(nodes);
            Set<Long> dead = new LinkedHashSet<>();
            for (int step = 0; step < STEPS; step++) {
                int what = random.nextInt(100);
                long node = 1 + random.nextInt(3);
                if (what < 60 && !dead.contains(node)) {
                    String text = node + "/" + step;
                    tell("publishes " + text);
                    published.put(text, nodes.node(node).publish(TestCluster.message(text)));
                } else if (what < 80 && !dead.contains(node)) {
                    String client = CLIENTS.get(random.nextInt(CLIENTS.size()));
                    tell(client + " connects to " + node);
                    nodes.apply(nodes.claim(client, node));
                } else if (what < 88) {
                    nodes.hop();
                } else if (what < 93 && !dead.contains(node) && (dead.isEmpty() || hasDisks && dead.size() < 2)) {
                    // of a node without a disk the others have everything; with disks two may fail at a time
                    dead.add(node);
                    tell("kills " + node);
                    nodes.kill(node);

                    if (random.nextBoolean()) {
                        nodes.apply(new Command.NodeDown(nodes.ref(node), 1));
                    }
                } else if (what >= 93 && !dead.isEmpty()) {
                    restart(nodes, dead);
                }
            }
            if (!dead.isEmpty()) {
                restart(nodes, dead);
            }
            awaitCopies(nodes);
            check(nodes, published);
        }
    }

    private void use(TestNode node, MemoryJournal disk) {
        disks.put(node.id, disk);
        if (isShort) {
            node.setMemory(LITTLE_MEMORY);
        }
        node.use(disk);
    }

    private void restart(TestCluster nodes, Set<Long> dead) {
        for (long node : dead) {
            tell("restarts " + node);
            nodes.restart(node, fresh -> {
                if (disks.containsKey(node)) {
                    use(fresh, disks.get(node).crash());
                }
            });
        }
        dead.clear();
        awaitCopies(nodes);
    }

    private void tell(String what) {
        story.add(what);
    }

    private void awaitCopies(TestCluster nodes) {
        CLIENTS.forEach(client -> until(client + " has two copies: " + story, () -> {
            InboxPlace place = nodes.client(client).inbox();
            return place.copies().size() == 2
                    && place.copies().contains(nodes.client(client).owner().id())
                    && !nodes.node(nodes.client(client).owner().id()).isAwaited(client);
        }));
        nodes.hop();
    }

    private void check(TestCluster nodes, Map<String, CompletableFuture<Void>> published) {
        until("all is acknowledged but what a dead node had taken: " + story, () -> published.entrySet().stream()
                .allMatch(each -> each.getValue().isDone() || isLost(nodes, each)));
        nodes.all().values().forEach(node -> assertThat(node.counters.sum(Counter.DROPPED_MEMORY))
                .as("dropped for lack of memory at " + node.id + " after " + story)
                .isZero());
        for (String client : CLIENTS) {
            long owner = nodes.client(client).owner().id();
            List<String> held = nodes.node(owner).take(client);
            Set<String> missing = new LinkedHashSet<>();
            published.forEach((text, accepted) -> {
                if (accepted.isDone() && !held.contains(text)) {
                    missing.add(text);
                }
            });
            assertThat(missing)
                    .as(client + " at " + owner + " holds " + held + " after " + story)
                    .isEmpty();
            Map<Character, Integer> last = new HashMap<>();
            for (String text : new LinkedHashSet<>(held)) {
                int number = Integer.parseInt(text.substring(2));
                assertThat(number)
                        .as(client + " holds " + held + " after " + story)
                        .isGreaterThan(last.getOrDefault(text.charAt(0), -1));
                last.put(text.charAt(0), number);
            }
        }
    }

    /** A publisher of a node that was killed sends its message again when it comes back; nobody does here. */
    private boolean isLost(TestCluster nodes, Map.Entry<String, CompletableFuture<Void>> published) {
        int at = story.indexOf("publishes " + published.getKey());
        return story.subList(at, story.size())
                .contains("kills " + published.getKey().charAt(0));
    }
}
