package org.rmqtt.ban;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.rmqtt.api.cluster.PeerNetwork;

/** Keeps the bans of nodes equal: tells of changes at once, and compares now and then for what was missed. Confined to the plug-in's thread. */
final class BanExchange {
    private static final String TELL = "rmqtt-ban.tell";
    private static final String COMPARE = "rmqtt-ban.compare";
    private static final long PATIENCE_SECONDS = 3;

    private final PeerNetwork network;
    private final BanTable table;
    private final Executor thread;
    private final Consumer<List<BanRecord>> taker;
    private final Set<Long> asked = new HashSet<>();
    private final Set<Long> heard = new HashSet<>();

    /** Begins to answer; any thread. */
    BanExchange(PeerNetwork network, BanTable table, Executor thread, Consumer<List<BanRecord>> taker) {
        this.network = network;
        this.table = table;
        this.thread = thread;
        this.taker = taker;
        network.answerLater(
                TELL,
                question -> CompletableFuture.runAsync(() -> take(question.bytes()), thread)
                        .thenApply(done -> new byte[0]));
        network.answerLater(
                COMPARE, question -> CompletableFuture.supplyAsync(() -> differing(question.bytes()), thread));
    }

    /** Ends its answers if it is on a network; whether it is. Any thread. */
    boolean leave(PeerNetwork gone) {
        if (gone == network) {
            network.answerLater(TELL, null);
            network.answerLater(COMPARE, null);
        }
        return gone == network;
    }

    private void take(byte[] lines) {
        taker.accept(new String(lines, UTF_8).lines().map(BanRecord::parse).toList());
    }

    private byte[] differing(byte[] question) {
        long[] digests = new long[BanTable.BUCKETS];
        ByteBuffer.wrap(question).asLongBuffer().get(digests);
        return BanRecord.lines(table.differing(digests)).getBytes(UTF_8);
    }

    /** Completes when each other node has the records, or has not answered. */
    CompletableFuture<Void> tell(List<BanRecord> records) {
        byte[] lines = BanRecord.lines(records).getBytes(UTF_8);
        return CompletableFuture.allOf(network.peers().stream()
                        .map(node -> network.ask(node, TELL, lines).toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .exceptionally(away -> null)
                .completeOnTimeout(null, PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    /** Whether there are other nodes, and each has answered a comparison. */
    boolean hasHeardFromAll() {
        return !heard.isEmpty() && heard.containsAll(network.peers());
    }

    /** Fetches what other nodes have and this one has not. */
    void compare() {
        ByteBuffer question = ByteBuffer.allocate(BanTable.BUCKETS * Long.BYTES);
        question.asLongBuffer().put(table.digests());
        for (long node : network.peers()) {
            if (asked.add(node)) {
                network.ask(node, COMPARE, question.array())
                        .whenCompleteAsync(
                                (lines, away) -> {
                                    asked.remove(node);
                                    if (away == null) {
                                        heard.add(node);
                                        take(lines);
                                    }
                                },
                                thread);
            }
        }
    }
}
