package org.rmqtt.cluster.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WaitingQueueTest {
    private static final int MANY = 1000;

    private final WaitingQueue queue = new WaitingQueue();

    private static Waiting own(String text) {
        return Waiting.command(text.getBytes(StandardCharsets.UTF_8), failure -> {});
    }

    private static Waiting proposal(long term, String... texts) {
        List<Batch.Part> parts =
                Arrays.stream(texts).map(text -> own(text).part()).toList();
        return Waiting.proposal(Batch.Part.of(ByteBuffer.wrap(Batch.write(parts))), 2, term);
    }

    private void add(Waiting... some) {
        Stream.of(some).forEach(waiting -> queue.offer(waiting, MANY));
    }

    private static String texts(List<Waiting> batch) {
        StringBuilder texts = new StringBuilder();
        Batch.read(
                ByteBuffer.wrap(Batch.write(batch.stream().map(Waiting::part).toList())),
                (command, taken) -> texts.append(new String(command, StandardCharsets.UTF_8)));
        return texts.toString();
    }

    @Test
    void aBatchIsReadyWhenItIsFullOrHasAProposal() throws InterruptedException {
        add(own("a"));
        assertThat(queue.awaitBatch(2, 0)).isFalse();
        add(own("b"));
        assertThat(queue.awaitBatch(2, 0)).isTrue();
        assertThat(queue.awaitBatch(10, 0)).isFalse();
        add(proposal(1, "c"));
        assertThat(queue.awaitBatch(10, 0)).isTrue();
    }

    @Test
    void countsTheCommandsOfEachNode() {
        assertThat(queue.commandsByNode()).isEmpty();
        add(proposal(1, "u", "v"));
        assertThat(queue.commandsByNode()).isEqualTo(Map.of(2L, 2));
        add(own("a"));
        assertThat(queue.commandsByNode()).isEqualTo(Map.of(2L, 2, Waiting.OWN, 1));
        assertThat(queue.ownCommands()).isEqualTo(1);
    }

    @Test
    void anEntryTakesSoManyOfThisNodeAndAllBatchesOfOthers() {
        add(own("a"), own("b"), own("c"), proposal(1, "u", "v"), proposal(1, "w", "x"));
        assertThat(texts(queue.take(2, MANY))).isEqualTo("uvwxab");
        assertThat(texts(queue.take(2, MANY))).isEqualTo("c");
        assertThat(queue.commands()).isZero();
    }

    @Test
    void neitherWaitsForLongWhenAnEntryHasRoomForOneOnly() {
        add(own("a"), own("b"), proposal(1, "u"), proposal(1, "v"));
        assertThat(texts(queue.take(MANY, 1))).isEqualTo("u");
        assertThat(texts(queue.take(MANY, 1))).isEqualTo("a");
        assertThat(texts(queue.take(MANY, 1))).isEqualTo("v");
        assertThat(texts(queue.take(MANY, 1))).isEqualTo("b");
    }

    @Test
    void anEntryHasSoManyBytesOrOneCommand() {
        add(own("aaaa"), own("b"), own("c"), own("d"));
        assertThat(texts(queue.take(MANY, 1))).isEqualTo("aaaa");
        assertThat(texts(queue.take(MANY, 2 * own("b").part().size()))).isEqualTo("bc");
    }

    @Test
    void whatWasTakenIsTheFirstAgain() {
        add(own("a"), proposal(1, "u"), own("b"), own("c"));
        List<Waiting> taken = queue.take(2, MANY);
        assertThat(texts(taken)).isEqualTo("uab");
        add(proposal(1, "v"));
        queue.putBack(taken);
        assertThat(queue.commands()).isEqualTo(5);
        assertThat(texts(queue.take(MANY, MANY))).isEqualTo("abcuv");
    }

    @Test
    void noMoreWaitThanIsSaid() {
        assertThat(queue.offer(proposal(1, "u", "v"), 3)).isTrue();
        assertThat(queue.offer(proposal(1, "w", "x"), 3)).isFalse();
        assertThat(queue.offer(own("a"), 3)).isTrue();
        assertThat(queue.offer(own("b"), 3)).isFalse();
        assertThat(texts(queue.take(MANY, MANY))).isEqualTo("uva");
    }

    @Test
    void anyBatchOfOthersIsRefusedButOnlyTheFirstCommandsOfThisNode() {
        add(own("a"), own("b"), own("a"), proposal(1, "u"), proposal(2, "v"), proposal(1, "w"));
        List<Waiting> refused = queue.takeRefused(waiting -> waiting.isProposal()
                ? waiting.term() == 1
                : texts(List.of(waiting)).equals("a"));
        assertThat(refused.stream().map(waiting -> texts(List.of(waiting))).collect(Collectors.joining()))
                .isEqualTo("uwa");
        assertThat(texts(queue.take(MANY, MANY))).isEqualTo("vba");
    }
}
