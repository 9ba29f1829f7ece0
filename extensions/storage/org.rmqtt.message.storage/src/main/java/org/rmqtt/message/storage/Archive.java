package org.rmqtt.message.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.wire.GroupMessageProto;
import org.rmqtt.wire.ReceiptProto;
import org.rmqtt.wire.codec.WireMessages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What is to be there after a restart, in a journal of its own. Nobody waits for it: a message that the journal does not take is in
 * memory all the same. Used by the thread of the store.
 */
final class Archive {
    private static final Logger LOG = LoggerFactory.getLogger(Archive.class);

    private static final long BACKLOG_MILLIS = 200;

    /** The first byte of a record. */
    private static final byte MESSAGE = 1;

    /** A client subscribes. */
    private static final byte SUBSCRIBED = 2;

    /** It has ended, after the messages before and before those behind. */
    private static final byte ENDED = 3;

    /** A message with the shared groups to which it was routed. */
    private static final byte GROUP_MESSAGE = 4;

    /** What a client has received on other nodes. */
    private static final byte REMOTE_RECEIPT = 5;

    /** Stands between a client id and a filter, neither of which can have it. */
    private static final String BETWEEN = "\0";

    /** Takes what was there before. */
    interface Finder {
        void message(long record, Message message, List<String> groups);

        default void receipt(long record, String clientId, String filter, boolean isOver) {}

        default void remoteReceipt(long record, ReceiptProto receipt) {}
    }

    private final Journal journal;

    /** False if there is no journal, or it could not be opened. */
    private boolean isOpen;

    /** An archive that has not begun. */
    <J extends Journal & Closeable> Archive(J journal) {
        this.journal = journal;
    }

    private Archive() {
        journal = null;
    }

    /** Keeps nothing. */
    static Archive none() {
        return new Archive();
    }

    /** Gives what an earlier process has kept, the oldest first. */
    void recover(Finder finder) throws IOException {
        if (journal == null) {
            return;
        }
        // the finder drops records too
        isOpen = true;
        try {
            journal.recover((number, record) -> {
                if (!found(finder, number, record)) {
                    journal.drop(number);
                }
            });
        } catch (IOException | RuntimeException | LinkageError e) {
            isOpen = false;
            throw e;
        }
    }

    private static boolean found(Finder finder, long number, byte[] record) {
        if (record.length == 0) {
            return false;
        }
        try {
            ByteString rest = ByteString.copyFrom(record, 1, record.length - 1);
            if (record[0] == MESSAGE) {
                finder.message(number, WireMessages.decode(rest), List.of());
                return true;
            }
            if (record[0] == GROUP_MESSAGE) {
                GroupMessageProto proto = GroupMessageProto.parseFrom(rest);
                finder.message(
                        number,
                        WireMessages.decode(proto.getMessage()),
                        proto.getGroupsList().stream().map(String::intern).toList());
                return true;
            }
            if (record[0] == REMOTE_RECEIPT) {
                finder.remoteReceipt(number, ReceiptProto.parseFrom(rest));
                return true;
            }
            String[] parts = rest.toString(StandardCharsets.UTF_8).split(BETWEEN, 2);
            if ((record[0] == SUBSCRIBED || record[0] == ENDED) && parts.length == 2) {
                finder.receipt(number, parts[0], parts[1], record[0] == ENDED);
                return true;
            }
        } catch (InvalidProtocolBufferException e) {
            LOG.error("Cannot read a persisted message: {}", e.getMessage());
        }
        return false;
    }

    /** Keeps a message; gives the number of its record, 0 if it is not kept. */
    long keep(Message message, List<String> groups) {
        int weight = (int) Math.min(Integer.MAX_VALUE, Stored.bytes(message));
        return groups.isEmpty()
                ? append(MESSAGE, weight, () -> WireMessages.encode(message))
                : append(
                        GROUP_MESSAGE,
                        weight,
                        () -> GroupMessageProto.newBuilder()
                                .setMessage(WireMessages.encode(message))
                                .addAllGroups(groups)
                                .build()
                                .toByteString());
    }

    /** The same for a receipt of another node. */
    long keep(ReceiptProto receipt) {
        return append(REMOTE_RECEIPT, receipt.getSerializedSize(), receipt::toByteString);
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Keeps that a client subscribes to a filter, or has done so until now. */
    long keep(String clientId, String filter, boolean isOver) {
        return append(
                isOver ? ENDED : SUBSCRIBED,
                clientId.length() + filter.length(),
                () -> ByteString.copyFromUtf8(clientId + BETWEEN + filter));
    }

    private long append(byte kind, int weight, Supplier<ByteString> content) {
        if (!isOpen || !journal.hasRoom()) {
            return 0;
        }
        return journal.append(new JournalRecord() {
            @Override
            public byte[] bytes() {
                return ByteString.copyFrom(new byte[] {kind})
                        .concat(content.get())
                        .toByteArray();
            }

            @Override
            public int weight() {
                return weight;
            }
        });
    }

    /** Blocks shortly if a working journal has a write backlog, so that the next message is likely to be archived. */
    void awaitRoom() {
        if (isOpen && !journal.hasRoom() && journal.trouble().isEmpty()) {
            CompletableFuture<Void> written = new CompletableFuture<>();
            journal.whenKept(() -> written.complete(null));
            written.completeOnTimeout(null, BACKLOG_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    /** Reads messages; {@code done} gets them by record on a thread of the journal, without those that are dropped or damaged. */
    void read(long[] records, Consumer<Map<Long, Message>> done) {
        Map<Long, Message> read = new HashMap<>();
        if (!isOpen) {
            done.accept(read);
            return;
        }
        Finder finder = (record, message, groups) -> read.put(record, message);
        journal.read(records, (number, record) -> found(finder, number, record), () -> done.accept(read));
    }

    /** Completes when all earlier records are durable. */
    CompletionStage<Void> sync() {
        CompletableFuture<Void> synced = new CompletableFuture<>();
        if (isOpen) {
            journal.whenKept(() -> synced.complete(null));
        } else {
            synced.complete(null);
        }
        return synced;
    }

    void drop(long record) {
        if (record != 0 && isOpen) {
            journal.drop(record);
        }
    }

    void close() {
        try {
            if (journal != null) {
                ((Closeable) journal).close();
            }
        } catch (IOException e) {
            LOG.error("Failed to close the message store gracefully: {}", e.getMessage());
        }
    }
}
