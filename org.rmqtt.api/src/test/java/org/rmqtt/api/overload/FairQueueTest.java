package org.rmqtt.api.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FairQueueTest {
    private final List<String> dropped = new ArrayList<>();
    private final FairQueue<String> queue = new FairQueue<>(1000, 100_000, dropped::add);

    private record Item(int id, List<Integer> source, int bytes) {}

    static LongStream seeds() {
        long first = Long.getLong("rmqtt.seed", 1);
        return LongStream.range(first, first + 10);
    }

    private void offer(int count, String path) {
        for (int i = 0; i < count; i++) {
            queue.offer(List.of(path.replace("*", "id" + i).split("/")), path, 1);
        }
    }

    private List<String> poll(int count) {
        return Stream.generate(queue::poll).limit(count).toList();
    }

    @Test
    void anAddressGainsNothingByInventingIds() {
        offer(100, "a/*");
        offer(2, "b/x");
        assertThat(poll(5)).containsExactly("a/*", "b/x", "a/*", "b/x", "a/*");
    }

    @Test
    void usersBehindOneAddressTakeTurns() {
        offer(100, "a/greedy");
        offer(1, "a/modest");
        assertThat(poll(2)).contains("a/modest");
    }

    @Test
    void failedSourcesGoLastButDoNotStarve() {
        offer(100, "*/old");
        for (int i = 0; i < 100; i++) {
            queue.failed(List.of("id" + i, "old"));
        }
        offer(100, "b/right");
        assertThat(poll(FairQueue.RESERVED_TURN - 1)).containsOnly("b/right");
        assertThat(queue.poll()).isEqualTo("*/old");
    }

    @Test
    void aFailedUserDoesNotDemoteItsNeighbors() {
        queue.failed(List.of("a", "old"));
        offer(10, "a/old");
        offer(10, "b/x");
        offer(1, "a/right");
        assertThat(poll(4)).containsExactly("b/x", "a/right", "b/x", "b/x");
        queue.succeeded(List.of("a", "old"));
        assertThat(poll(2)).contains("a/old");
    }

    @Test
    void forgetsTheLeastRecentFailure() {
        for (int i = 0; i <= FairQueue.MAX_FAILED_SOURCES; i++) {
            queue.failed(List.of(i));
            queue.failed(List.of(0));
        }
        assertThat(Stream.of(0, 1, 2).map(key -> queue.hasFailed(List.of(key)))).containsExactly(true, false, true);
    }

    @Test
    void theLargestSourcePaysWhenTheQueueIsFull() {
        offer(300, "a/x");
        offer(700, "b/*");
        offer(1, "c/x");
        assertThat(dropped).containsExactly("b/*");
        poll(10);
        queue.offer(List.of("d"), "large", 99_000);
        queue.offer(List.of("e"), "small", 100);
        queue.offer(List.of("f"), "oversized", 100_001);
        assertThat(dropped).containsExactly("b/*", "large", "oversized");
        assertThat(queue.dropped()).isEqualTo(3);
    }

    @Test
    void amongEqualsAFailedSourcePaysFirstAndANewcomerLast() {
        offer(999, "*");
        offer(1, "failed");
        queue.failed(List.of("failed"));
        offer(2, "new*");
        assertThat(dropped).containsExactly("failed", "*");
    }

    @Test
    void newestFirstStarvesNobody() {
        offer(1, "oldest");
        offer(100, "*");
        offer(100, "newest");
        assertThat(Stream.generate(queue::pollNewest).limit(FairQueue.RESERVED_TURN))
                .startsWith("newest", "*")
                .endsWith("*", "oldest");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void backloggedSourcesGetEqualWorkWhateverTheirItemsCost(long seed) {
        List<Integer> costs = new Random(seed).ints(5, 1, 20).boxed().toList();
        List<Integer> work = new ArrayList<>(Collections.nCopies(costs.size(), 0));
        FairQueue<Integer> shared = new FairQueue<>(100, 1, item -> {});
        for (int source = 0; source < costs.size(); source++) {
            for (int id = 0; id <= source; id++) {
                shared.offer(List.of(source), source, 0, costs.get(source));
            }
        }
        for (int i = 0; i < 500; i++) {
            int source = shared.poll();
            work.set(source, work.get(source) + costs.get(source));
            shared.offer(List.of(source), source, 0, costs.get(source));
            assertThat(Collections.max(work) - Collections.min(work)).isLessThanOrEqualTo(Collections.max(costs));
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyItemLeavesOnceAndInTheOrderOfItsSource(long seed) {
        Random random = new Random(seed);
        Map<Item, FairQueue.Ticket> model = new LinkedHashMap<>();
        List<Item> offered = new ArrayList<>();
        List<FairQueue.Ticket> tickets = new ArrayList<>();
        List<Item> drops = new ArrayList<>();
        FairQueue<Item> shared = new FairQueue<>(20, 900, drops::add);
        for (int step = 0; step < 1000; step++) {
            List<Integer> source = random.ints(random.nextInt(4), 0, 3).boxed().toList();
            switch (model.isEmpty() ? -1 : random.nextInt(9)) {
                case 0 -> shared.failed(source);
                case 1 -> shared.succeeded(source);
                case 2 -> {
                    int index = Math.max(0, offered.size() - 1 - random.nextInt(30));
                    assertThat(tickets.get(index).cancel()).isEqualTo(model.remove(offered.get(index)) != null);
                }
                case 3, 4 -> {
                    Item item = random.nextBoolean() ? shared.poll() : shared.pollNewest();
                    assertThat(model.keySet().stream()
                                    .filter(each -> each.source().equals(item.source()))
                                    .findFirst())
                            .contains(item);
                    assertThat(model.remove(item).isQueued()).isFalse();
                }
                default -> {
                    Item item = new Item(step, source, random.nextInt(100));
                    model.put(item, shared.offer(source, item, item.bytes(), 1 + random.nextInt(3)));
                    offered.add(item);
                    tickets.add(model.get(item));
                    drops.forEach(
                            drop -> assertThat(model.remove(drop).isQueued()).isFalse());
                    drops.clear();
                }
            }
            assertThat(shared.size()).isEqualTo(model.size()).isLessThanOrEqualTo(20);
            assertThat(shared.bytes())
                    .isEqualTo(model.keySet().stream().mapToLong(Item::bytes).sum())
                    .isLessThanOrEqualTo(900);
            assertThat(shared.oldest())
                    .isEqualTo(model.keySet().stream().findFirst().orElse(null));
        }
    }
}
