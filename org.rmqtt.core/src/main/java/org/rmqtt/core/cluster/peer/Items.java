package org.rmqtt.core.cluster.peer;

import org.rmqtt.wire.BarrierProto;
import org.rmqtt.wire.ContentsProto;
import org.rmqtt.wire.ItemProto;
import org.rmqtt.wire.RetainedProto;

/** The items that are not many; see {@link FrameWriter} for those that are. */
final class Items {
    /** Says nothing; whoever gets it acknowledges it. */
    static final ItemProto QUESTION = ItemProto.newBuilder()
            .setContents(ContentsProto.getDefaultInstance())
            .build();

    private Items() {}

    /** A change of a retained message. */
    static byte[] retained(RetainedProto change, long index) {
        return ItemProto.newBuilder()
                .setIndex(index)
                .setRetained(change)
                .build()
                .toByteArray();
    }

    /** One loop has nothing more for a node that has left at an index, nor for the sessions that it had. */
    static ItemProto left(long index, int lanes) {
        BarrierProto barrier =
                BarrierProto.newBuilder().setEpoch(index).setLanes(lanes).build();
        return ItemProto.newBuilder().setIndex(index).setBarrier(barrier).build();
    }
}
