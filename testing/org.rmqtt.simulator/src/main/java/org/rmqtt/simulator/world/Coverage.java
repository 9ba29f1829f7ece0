package org.rmqtt.simulator.world;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Set;
import java.util.TreeSet;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.wire.ContentsProto;
import org.rmqtt.wire.FrameProto;
import org.rmqtt.wire.ItemProto;

/** The rare paths that a run has reached: the templates of the brokers' log lines, and events for which they log nothing. */
public final class Coverage {
    /** A journal has rewritten segments. */
    public static final String COMPACTION = "[journal compaction]";

    /** A primary has held queued messages on disk only. */
    public static final String EVICTION = "[queued messages evicted to disk]";

    /** A new primary has fetched an inbox in several parts. */
    public static final String MULTI_PART_MOVE = "[inbox moved in several parts]";

    /** A follower has caught up in several parts. */
    public static final String MULTI_PART_CATCH_UP = "[replica caught up in several parts]";

    /** A node has died between two changes of its journal's directory. */
    public static final String DEATH_IN_DIRECTORY_CHANGE = "[node died while changing the journal's directory]";

    /** A publisher has received the reason code Quota exceeded. */
    public static final String REFUSAL = "[message refused with 0x97]";

    /** A broker has used a packet identifier twice on one connection. */
    public static final String PACKET_ID_WRAP = "[packet identifiers wrapped]";

    /** The order of two retransmissions was checked. */
    public static final String RETRANSMISSIONS = "[several messages retransmitted]";

    /** A client's socket was not writable for a while. */
    public static final String UNWRITABLE = "[socket was unwritable]";

    /** A message has waited behind others, or was in transit, for longer than the retry interval. */
    public static final String SLOW_DELIVERY = "[delivery outlasted the retry interval]";

    private static final String CLIENT_PREFIX = "clientid=";

    private final Set<String> reached = new TreeSet<>();

    Coverage() {}

    /** The path on which a broker increments a counter. */
    public static String counted(Counter counter) {
        return "[counted " + counter.name() + "]";
    }

    /** Records that a path was reached. */
    public void add(String path) {
        reached.add(path);
    }

    /** The paths, in alphabetical order. */
    public Set<String> reached() {
        return reached;
    }

    void onLogLine(String template) {
        if (!template.startsWith(CLIENT_PREFIX) && !template.startsWith("Client")) {
            add(template);
        }
    }

    void onFrame(int lane, byte[] frame) {
        String path = lane < PeerHub.COPY_LANES ? MULTI_PART_MOVE : MULTI_PART_CATCH_UP;
        boolean carriesInboxes = lane >= PeerHub.CONTENT_LANES && lane < PeerHub.COPY_LANES + PeerHub.CONTENT_LANES;
        if (carriesInboxes && !reached.contains(path) && hasIncompletePart(frame)) {
            add(path);
        }
    }

    private static boolean hasIncompletePart(byte[] frame) {
        try {
            return FrameProto.parseFrom(frame).getItemsList().stream().anyMatch(Coverage::isIncomplete);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("protocol: a node has sent a frame that cannot be decoded", e);
        }
    }

    private static boolean isIncomplete(ItemProto item) {
        ContentsProto contents = item.getContents();
        return (contents.getRecordsCount() > 0 && !contents.getLast())
                || item.getCopies().getChangesList().stream()
                        .anyMatch(
                                change -> change.getBegin() != 0 && change.getRecordsCount() > 0 && !change.getWhole());
    }
}
