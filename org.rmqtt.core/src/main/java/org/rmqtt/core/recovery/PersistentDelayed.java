package org.rmqtt.core.recovery;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.wire.KeptDelayedProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.codec.WireMessages;

/** Keeps delayed messages until they are published. What came due while no process was there is published at the start. */
public final class PersistentDelayed implements PersistentPart {
    private final Environment env;
    private final DelayedMessages messages;

    /** What an earlier process has kept. Confined to the thread that brings the journal. */
    private final List<Earlier> earlier = new ArrayList<>();

    private record Earlier(long number, Message message, long dueMillis) {}

    /** Keeps these messages as soon as there is a journal. */
    public PersistentDelayed(Environment env, DelayedMessages messages) {
        this.env = env;
        this.messages = messages;
    }

    @Override
    public void beginScan(JournalAttachment journal) {
        earlier.clear();
    }

    @Override
    public boolean take(long number, KeptProto record) {
        if (record.getKindCase() != KeptProto.KindCase.DELAYED) {
            return false;
        }
        KeptDelayedProto proto = record.getDelayed();
        try {
            earlier.add(new Earlier(number, WireMessages.decode(proto.getMessage()), proto.getDueMillis()));
            return true;
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    @Override
    public void restore(JournalAttachment journal) {

        CompletableFuture<Void> done = new CompletableFuture<>();
        messages.keepIn(journal, () -> done.complete(null));
        env.join(done);
    }

    /** Not earlier, for whoever is to get what is due may not be there. */
    @Override
    public void settled() {
        earlier.sort(Comparator.comparingLong(Earlier::dueMillis).thenComparingLong(Earlier::number));
        earlier.forEach(each -> messages.addAgain(each.message(), each.dueMillis(), each.number()));
        earlier.clear();
    }
}
