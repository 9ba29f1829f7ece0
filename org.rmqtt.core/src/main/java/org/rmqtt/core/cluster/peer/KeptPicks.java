package org.rmqtt.core.cluster.peer;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.delivery.SharedPick;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.state.Command.NodeRef;

/**
 * The messages that one loop has sent to members of shared groups on other nodes, until those nodes say that the members are
 * done with them: if a node dies before, they are sent again. Confined to the loop.
 */
final class KeptPicks {
    /** So many messages and bytes are kept; then the oldest are given up and counted. */
    static final int MAX_MESSAGES = 16_384;

    private static final long MAX_BYTES = 16L * 1024 * 1024;
    private static final int HEAP_PARTS = 64;

    private final Counters.Page counters;
    private final Map<Long, Kept> all = new LinkedHashMap<>();
    private final long maxBytes;
    private long lastId;
    private long bytes;

    /** A message at a node; the node has accepted it, or its lane still has it. */
    static final class Kept {
        final Message message;
        final SharedPick member;
        private final NodeRef node;
        private boolean accepted;

        private Kept(Message message, SharedPick member, NodeRef node) {
            this.message = message;
            this.member = member;
            this.node = node;
        }

        private int size() {
            return Outgoing.sizeOf(message);
        }
    }

    KeptPicks(Environment env, Counters.Page counters) {
        this.lastId = env.randomLong();
        this.maxBytes = Math.min(MAX_BYTES, env.maxHeapBytes() / HEAP_PARTS);
        this.counters = counters;
    }

    /** Keeps a message that is about to be sent to a node; the number under which it is kept, which is not 0. */
    long keep(Message message, SharedPick member, NodeRef node) {
        lastId = lastId == -1 ? 1 : lastId + 1;
        Kept kept = new Kept(message, member, node);
        all.put(lastId, kept);
        bytes += kept.size();
        for (Iterator<Kept> oldest = all.values().iterator(); all.size() > MAX_MESSAGES || bytes > maxBytes; ) {
            bytes -= oldest.next().size();
            oldest.remove();
            counters.add(Counter.SHARED_GIVEN_UP);
        }
        return lastId;
    }

    /** A node has accepted a message, and is going to say when its member is done with it. */
    void accepted(long id) {
        Kept kept = all.get(id);
        if (kept != null) {
            kept.accepted = true;
        }
    }

    /** The member is done with a message, or its node has found another way for it. */
    void settled(long id) {
        Kept kept = all.remove(id);
        if (kept != null) {
            bytes -= kept.size();
        }
    }

    /** Takes out what a life of a node had; gives what it had accepted, in the order in which it was sent. */
    List<Kept> takeOf(NodeRef node) {
        List<Kept> accepted = new ArrayList<>();
        for (Iterator<Kept> each = all.values().iterator(); each.hasNext(); ) {
            Kept kept = each.next();
            if (kept.node.equals(node)) {
                each.remove();
                bytes -= kept.size();
                if (kept.accepted) {
                    accepted.add(kept);
                }
            }
        }
        return accepted;
    }

    int size() {
        return all.size();
    }

    void clear() {
        all.clear();
        bytes = 0;
    }
}
