package org.rmqtt.core.broadcast;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.topic.FilterIndex;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.state.Command;
import org.rmqtt.wire.RelayProto;
import org.rmqtt.wire.RelayedProto;
import org.rmqtt.wire.codec.WireMessages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the messages of one other node, each once and in order, and acknowledges them when the sessions of this node are sure to have
 * them. It outlives the plug-in. Confined to its loop; any thread may call what is not private.
 */
final class Inflow {
    private static final Logger LOG = LoggerFactory.getLogger(Inflow.class);
    private static final int MOST_FORWARDS = 100_000;

    private final OwnNode host;
    private final long node;
    private final LoopDelivery delivery;
    private final Deque<Ticket> open = new ArrayDeque<>();
    private final RecentNumbers recent = new RecentNumbers();
    private long stream;
    private long last;

    /** What earlier streams have brought, of which a new one may bring some again; asked for so many more messages. */
    private LongPredicate earlier;

    private int doubtful;

    /** The subscriptions of clients that have left this node while the other one had messages for them; null if there are none. */
    private FilterIndex<Map<String, QoS>> forwards;

    private volatile int forwardCount;

    Inflow(OwnNode host, long node) {
        this.host = host;
        this.node = node;
        delivery = host.nodeDelivery().on(host.loopFor(node));
    }

    /** A frame has come; {@code reply} gets acknowledgements. */
    void onFrame(RelayProto frame, Consumer<byte[]> reply) {
        delivery.loop().execute(() -> take(frame, reply));
    }

    private void take(RelayProto frame, Consumer<byte[]> reply) {
        if (frame.getStream() != stream && frame.getOldest()) {
            stream = frame.getStream();
            last = frame.getNumber() - 1;
            earlier = RecentNumbers.among(List.of(recent));
            doubtful = RecentNumbers.SIZE;
        }
        if (frame.getStream() != stream || frame.getNumber() > last + 1) {
            // it comes again behind the one that is missing
            return;
        }
        if (frame.getNumber() <= last) {
            acknowledge(reply, frame.getProbe());
            return;
        }
        last++;
        Ticket ticket = Ticket.relayed();
        open.add(ticket);
        ticket.add();
        long probe = frame.getProbe();
        ticket.whenDone(() -> acknowledge(reply, probe));
        for (RelayedProto each : frame.getMessagesList()) {
            try {
                take(each, ticket);
            } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
                host.counters().add(Counter.PEER_BAD_ITEM);
                LOG.error("Cannot parse a message from node {}: {}", node, e.getMessage());
            }
        }
        settleBehindLoops(host, delivery, ticket);
    }

    /** Settles a ticket when all loops have what this one has handed to them. */
    static void settleBehindLoops(OwnNode host, LoopDelivery delivery, Ticket ticket) {
        for (SessionLoop loop : host.loops()) {
            ticket.add();
            delivery.after(loop, () -> delivery.loop().execute(ticket::settle));
        }
        ticket.settle();
    }

    private void acknowledge(Consumer<byte[]> reply, long probe) {
        while (!open.isEmpty() && open.peek().isDone()) {
            open.poll();
        }
        reply.accept(RelayProto.newBuilder()
                .setStream(stream)
                .setNumber(last - open.size())
                .setGap(probe > last)
                .setStorageFull(host.nodeDelivery().journal().isStorageFull())
                .build()
                .toByteArray());
    }

    private void take(RelayedProto item, Ticket ticket) throws InvalidProtocolBufferException {
        Message message = WireMessages.decode(item.getMessage(), this::foreign);
        if (item.hasRetained()) {
            host.retained().merge(item.getRetained(), taken -> {});
        }
        if (message.qos() != QoS.AT_MOST_ONCE) {
            long number = message.number() ^ (long) item.getGroup() << Integer.SIZE;
            doubtful = Math.max(0, doubtful - 1);
            if (doubtful > 0 && earlier.test(number)) {
                return;
            }
            recent.add(number);
        }
        if (item.getGroup() != 0) {
            toGroup(host, delivery, message, item.getGroup(), ticket);
            return;
        }
        deliver(message, ticket);
        if (forwards != null) {
            forward(message, ticket);
        }
    }

    /** A message that names no node would be sent on. */
    private Origin foreign(Origin origin) {
        return origin.nodeId() != 0
                ? origin
                : new Origin(origin.kind(), node, origin.clientId(), origin.username(), origin.remoteAddress());
    }

    private void deliver(Message message, Ticket ticket) {
        delivery.deliver(message, Long.MAX_VALUE, ticket::add, ticket::settle);
    }

    /** Gives a message to a client of a group; to another node's queue only if this one has none any more. */
    static void toGroup(OwnNode host, LoopDelivery delivery, Message message, int mark, Ticket ticket) {
        delivery.openInbox();
        delivery.persistence().begin(message, ticket::add, ticket::settle);
        try {
            if (!delivery.shared().take(message, filter -> PeerLink.mark(filter.text()) == mark, ticket)) {
                host.counters().add(Counter.NOT_SUBSCRIBED.of(message.origin().kind()));
            }
        } finally {
            delivery.persistence().end();
        }
    }

    private void forward(Message message, Ticket ticket) {
        Map<String, QoS> clients = new HashMap<>();
        forwards.match(message.topic(), some -> some.forEach((client, qos) -> clients.merge(client, qos, QoS::max)));
        clients.forEach((client, qos) -> deliver(
                new Message(
                        DirectTopics.of(client, message.topic()),
                        message.payload(),
                        qos.min(message.qos()),
                        false,
                        message.properties(),
                        message.origin(),
                        message.createdMillis(),
                        delivery.nextNumber()),
                ticket));
    }

    /** A client leaves: what the other node brings for it is sent on. Returns the filters of that, as they are announced. */
    CompletableFuture<List<String>> forward(String clientId, List<Command.Filter> filters) {
        return CompletableFuture.supplyAsync(
                () -> {
                    forwards = forwards == null ? delivery.indexes().newFilterIndex() : forwards;
                    List<String> accepted = new ArrayList<>();
                    for (Command.Filter each : filters) {
                        if (forwardCount == MOST_FORWARDS) {
                            host.counters().add(Counter.HANDOVER_TIMEOUT);
                            LOG.warn(
                                    "Client {} will miss messages queued on node {}: too many sessions"
                                            + " moved while that node was unreachable",
                                    clientId,
                                    node);
                            break;
                        }
                        forwardCount = forwardCount + 1;
                        accepted.add(
                                each.filter().isShared()
                                        ? each.filter().text()
                                        : each.filter().filter());
                        if (!each.filter().isShared()) {
                            forwards.putIfAbsent(each.filter().filter(), new HashMap<>(2));
                            forwards.get(each.filter().filter())
                                    .put(clientId, each.options().qos());
                        }
                    }
                    return accepted;
                },
                delivery.loop()::execute);
    }

    /** How many subscriptions that is done for. */
    int forwards() {
        return forwardCount;
    }

    /** The node has nothing more of the time when there were so many. {@code then} runs unless there are more by now. */
    void endForwards(int count, Runnable then) {
        delivery.loop().execute(() -> {
            if (count == forwardCount) {
                forwards = null;
                forwardCount = 0;
                then.run();
            }
        });
    }
}
