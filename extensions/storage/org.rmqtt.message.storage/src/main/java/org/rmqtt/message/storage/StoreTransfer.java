package org.rmqtt.message.storage;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.wire.GroupMessageProto;
import org.rmqtt.wire.ReceiptProto;
import org.rmqtt.wire.ReceiptsProto;
import org.rmqtt.wire.StoredTransferProto;
import org.rmqtt.wire.codec.WireMessages;

/**
 * Moves the messages that a store has now to another node, one page at a time, and then their receipts. Confined to the thread of the
 * store.
 */
final class StoreTransfer {
    private final Shelf shelf;
    private final Archive archive;
    private final Receipts receipts;
    private final Executor thread;
    private final long target;
    private final PeerNetwork network;
    private final List<Stored> messages;
    private final Deque<ReceiptProto> unsentReceipts;
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    /** How many messages the target has persisted. */
    private int confirmed;

    StoreTransfer(
            Shelf shelf,
            Archive archive,
            Receipts receipts,
            RemoteReceipts remoteReceipts,
            Executor thread,
            long target,
            PeerNetwork network) {
        this.shelf = shelf;
        this.archive = archive;
        this.receipts = receipts;
        this.thread = thread;
        this.target = target;
        this.network = network;
        messages = shelf.inOrder();
        unsentReceipts = new ArrayDeque<>();
        if (!messages.isEmpty()) {
            long[] positions = messages.stream().mapToLong(each -> each.number).toArray();
            unsentReceipts.addAll(remoteReceipts.export());
            unsentReceipts.addAll(receipts.export(position -> {
                int found = Arrays.binarySearch(positions, position);
                int last = found >= 0 ? found : -found - 2;
                return last < 0 ? 0 : messages.get(last).createdMillis;
            }));
        }
    }

    /** The confirmed messages leave this store, also if a later page fails. */
    CompletionStage<Void> run() {
        sendNext();
        return done.whenComplete((nothing, failure) -> {
            if (confirmed > 0) {
                shelf.removeUpTo(messages.get(confirmed - 1).number).forEach(each -> archive.drop(each.record));
            }
        });
    }

    private void sendNext() {
        if (confirmed < messages.size()) {
            sendMessages();
        } else if (!unsentReceipts.isEmpty()) {
            sendReceipts();
        } else {
            done.complete(null);
        }
    }

    private void sendMessages() {
        int end = confirmed;
        for (long bytes = 0; end < messages.size() && bytes < Store.PAGE_BYTES; end++) {
            bytes += messages.get(end).bytes();
        }
        List<Stored> page = messages.subList(confirmed, end);
        CompletableFuture<Map<Long, Message>> read = new CompletableFuture<>();
        // also those that are in memory, which may be evicted meanwhile
        archive.read(
                page.stream()
                        .mapToLong(each -> each.record)
                        .filter(record -> record != 0)
                        .toArray(),
                read::complete);
        continueAfter(
                read.thenComposeAsync(found -> network.ask(target, PeerStore.TRANSFER, encode(page, found)), thread),
                page.size());
    }

    private byte[] encode(List<Stored> page, Map<Long, Message> archived) {
        StoredTransferProto.Builder request = StoredTransferProto.newBuilder();
        for (Stored each : page) {
            Message message = each.message == null ? archived.get(each.record) : each.message;
            if (message != null) {
                request.addMessages(GroupMessageProto.newBuilder()
                        .setMessage(WireMessages.encode(ofTarget(message)))
                        .addAllGroups(receipts.groupsOf(each)));
            }
        }
        return request.build().toByteArray();
    }

    /** Receipts for a message go to the node of its origin. */
    private Message ofTarget(Message message) {
        Origin from = message.origin();
        return new Message(
                message.topic(),
                message.payload(),
                message.qos(),
                message.retain(),
                message.properties(),
                new Origin(from.kind(), target, from.clientId(), from.username(), from.remoteAddress()),
                message.createdMillis(),
                message.number());
    }

    private void sendReceipts() {
        ReceiptsProto.Builder request = ReceiptsProto.newBuilder();
        for (long bytes = 0; !unsentReceipts.isEmpty() && bytes < Store.PAGE_BYTES; ) {
            bytes += unsentReceipts.element().getSerializedSize();
            request.addReceipts(unsentReceipts.remove());
        }
        continueAfter(network.ask(target, PeerStore.RECEIPTS, request.build().toByteArray()), 0);
    }

    private void continueAfter(CompletionStage<byte[]> response, int count) {
        response.whenCompleteAsync(
                (answer, failure) -> {
                    if (failure == null) {
                        confirmed += count;
                        sendNext();
                    } else {
                        done.completeExceptionally(failure);
                    }
                },
                thread);
    }
}
