package org.rmqtt.core.copies;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.inbox.StoredRecord;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.core.replication.LoopReplicator;
import org.rmqtt.core.replication.ReplicaLink;
import org.rmqtt.core.replication.ReplicaSet;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.state.InboxPlace;
import org.rmqtt.wire.CopiesProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptReleasedProto;

class CopiedEntryTest {
    /** A node without others. */
    private static final class Alone implements ReplicaLink {
        @Override
        public long own() {
            return 1;
        }

        @Override
        public long term(String clientId) {
            return 1;
        }

        @Override
        public long life(long node) {
            return 0;
        }

        @Override
        public boolean hears(long node) {
            return false;
        }

        @Override
        public void send(long node, CopiesProto copies, long index, LongConsumer taken) {
            throw new IllegalStateException("there is nobody");
        }

        @Override
        public void settled(Share share) {
            throw new IllegalStateException("nothing is shared");
        }
    }

    /** Whoever sent it may bring it again to the next primary. */
    @Test
    void aMessageThatAnotherPrimaryHasSentIsKnownWhenItsClientIsDoneWithIt() {
        try (NettyLoops loops = new NettyLoops(1, "nio")) {
            SessionLoop loop = loops.all().get(0);
            NodeJournal node = new NodeJournal();
            List<Long> taken = new ArrayList<>();
            Runnable settle = () -> {
                ReplicaSet inbox =
                        new LoopReplicator(loop, node, new Alone()).take("c", new InboxPlace(1, 1, 1, List.of(1L)));
                KeptReleasedProto left = KeptReleasedProto.newBuilder()
                        .setPacketId(5)
                        .setNumber(77)
                        .build();
                CopyRecord record = inbox.restore(new StoredRecord(1, KeptProto.getDefaultInstance(), false, null, 0));
                CopiedEntry.released(inbox, new LoopJournal(node, loop, SessionLoop::execute), left, record, taken::add)
                        .settle();
            };
            CompletableFuture.runAsync(settle, loop::execute).join();
            assertThat(taken).containsExactly(77L);
        }
    }
}
