package org.rmqtt.core.cluster.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.retain.RetainedReplica;
import org.rmqtt.core.retain.RetainedReplica.Copy;
import org.rmqtt.wire.RetainedOfferProto;
import org.rmqtt.wire.RetainedProto;
import org.rmqtt.wire.codec.WireMessages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retained messages as they go between nodes. Any thread. */
public final class RetainedCopies {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.peer.RetainedCopies");

    private final RetainedMessages retained;
    private final Counters counters;
    private final AtomicLong deferred = new AtomicLong();

    /** Those of this node. */
    public RetainedCopies(RetainedMessages retained, Counters counters) {
        this.retained = retained;
        this.counters = counters;
    }

    /** A topic as it is now, for other nodes; null if {@link RetainedReplica#copy} is. */
    public RetainedProto current(String topic, Message known) {
        Copy copy = retained.replica().copy(topic, known);
        return copy == null ? null : encode(copy);
    }

    /** Whether this node wants the message of an offer. */
    public boolean wants(RetainedOfferProto offer) {
        return retained.replica()
                .wants(new RetainedReplica.Offer(
                        offer.getTopic(),
                        offer.getVersionTime(),
                        offer.getVersionNode(),
                        offer.getNumber(),
                        offer.getCreatedMillis(),
                        offer.getWeight()));
    }

    /** An offer for other nodes. */
    public static RetainedOfferProto encode(RetainedReplica.Offer offer) {
        return RetainedOfferProto.newBuilder()
                .setTopic(offer.topic())
                .setVersionTime(offer.versionTime())
                .setVersionNode(offer.versionNode())
                .setNumber(offer.number())
                .setCreatedMillis(offer.createdMillis())
                .setWeight(offer.weight())
                .build();
    }

    /** A topic for other nodes. */
    public static RetainedProto encode(Copy copy) {
        RetainedProto.Builder proto = RetainedProto.newBuilder()
                .setTopic(copy.topic())
                .setVersionTime(copy.versionTime())
                .setVersionNode(copy.versionNode())
                .setSeenWrite(copy.seenWrite());
        if (copy.message() != null) {
            proto.setMessage(WireMessages.encode(copy.message()));
        }
        if (copy.deletion() != null) {
            proto.setDeletedMillis(copy.deletion().millis())
                    .setLink(copy.deletion().link());
        }
        return proto.build();
    }

    /** See {@link PeerItems#retainedDeferred}. */
    public long deferred() {
        return deferred.get();
    }

    /** Takes in a change of another node; {@code taken} gets its message if that is retained from now on. */
    public void merge(RetainedProto proto, Consumer<Message> taken) {
        try {
            Message message = proto.getMessage().isEmpty() ? null : WireMessages.decode(proto.getMessage());
            Copy copy = new Copy(
                    proto.getTopic(),
                    message,
                    proto.getVersionTime(),
                    proto.getVersionNode(),
                    RetainedReplica.Deletion.of(proto.getDeletedMillis(), proto.getLink(), proto.getSeenWrite()),
                    proto.getSeenWrite());
            RetainedReplica.Merged merged =
                    retained.replica().merge(copy, message != null && Ticket.isNeededFor(message));
            if (merged == RetainedReplica.Merged.DEFERRED) {
                deferred.incrementAndGet();
            } else if (merged == RetainedReplica.Merged.TAKEN) {
                counters.add(Counter.RETAINED_REPLICATED);
                if (message != null) {
                    taken.accept(message);
                }
            }
        } catch (InvalidProtocolBufferException e) {
            LOG.error("Cannot parse the retained message for {}: {}", proto.getTopic(), e.getMessage());
        }
    }
}
