package org.rmqtt.core.session;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.wire.KeptDelayedProto;
import org.rmqtt.wire.codec.WireMessages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code $delayed} messages in the inbox of an inner session. They are replicated and fail over with that inbox, and its primary
 * publishes them. Confined to the session's loop.
 */
public final class DelayedInbox implements DelayedMessages.Adopter {
    private static final Logger LOG = LoggerFactory.getLogger(DelayedInbox.class);

    private final Session session;

    /** The number of the message in each record. */
    private final Map<Long, Long> numbers = new HashMap<>();

    private final Set<Long> stored = new HashSet<>();

    DelayedInbox(Session session) {
        this.session = session;
    }

    private DelayedMessages timers() {
        return session.context().services().delayed();
    }

    /** Stores a message unless it is there already; {@code done} gets false if the session has left this node before the commit. */
    public void add(Message message, long dueMillis, Consumer<Boolean> done) {
        long record = stored.contains(message.number()) ? 0 : session.inbox().appendDelayed(message, dueMillis);
        if (record != 0) {
            remember(record, message);
        }
        session.inbox().whenCommitted(() -> {
            boolean isCommitted = !session.isEnded();
            // first, so that the message never counts twice against mqtt.delayed_publish_max
            done.accept(isCommitted);
            if (record != 0 && isCommitted) {
                timers().adopt(message, dueMillis, record, this);
            }
        });
    }

    private void remember(long record, Message message) {
        if (message.number() != 0) {
            numbers.put(record, message.number());
            stored.add(message.number());
        }
    }

    /** Continues with the records of a replica. */
    void restore(Map<Long, KeptDelayedProto> records) {
        records.forEach((record, proto) -> {
            try {
                Message message = WireMessages.decode(proto.getMessage());
                remember(record, message);
                timers().adopt(message, proto.getDueMillis(), record, this);
            } catch (InvalidProtocolBufferException e) {
                LOG.error("Lost a delayed message, which cannot be parsed: {}", e.getMessage());
                session.inbox().dropDelayed(record);
            }
        });
    }

    @Override
    public void published(long record) {
        session.loop().execute(() -> {
            stored.remove(numbers.remove(record));
            // a node that leaves its cluster stops waiting for receivers: the next primary republishes the message
            boolean isLeaving = session.isReplicated()
                    && !session.context().services().cluster().inboxes().areReplicated();
            if (!session.isEnded() && !isLeaving) {
                session.inbox().dropDelayed(record);
            }
        });
    }

    /** The session has ended, or has another primary. */
    void withdraw() {
        timers().withdraw(this);
    }
}
