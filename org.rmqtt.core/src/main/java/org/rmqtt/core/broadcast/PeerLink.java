package org.rmqtt.core.broadcast;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.core.client.InnerConnection;
import org.rmqtt.core.client.LoopContexts;
import org.rmqtt.core.cluster.flow.LossDetector;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.routing.SharedGroup;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.InnerIds;

/**
 * The queue for one other node: a persistent session that subscribes to what that node wants. So a publisher is acknowledged when that
 * node or this one's disk has the message, whichever is first. Confined to its loop; any thread may call what is not private.
 */
final class PeerLink extends InnerConnection {
    private static final int WINDOW = 8192;
    private static final long WINDOW_BYTES = 8L << 20;
    private static final int FRAME_BYTES = 1 << 20;
    private static final int MOST_MARK = 268_435_455;

    /** Takes frames to the node. */
    interface Carrier {
        /** False if it cannot take one now; {@code isOldest} if all before are acknowledged. */
        boolean carry(PeerLink link, Frame frame, boolean isOldest);
    }

    /** A message, with the {@linkplain #mark mark} of the group that it is for, or 0. */
    record Item(Message message, int group, int packetId) {}

    /** Messages that are acknowledged together. */
    static final class Frame {
        final long number;
        final List<Item> items = new ArrayList<>();
        /** In a loss probe, the number of the last frame that was sent before it. */
        long probe;

        private int bytes;
        private boolean isSealed;

        Frame(long number) {
            this.number = number;
        }
    }

    private record Flush(long upTo, CompletableFuture<Boolean> done) {}

    final long stream;
    private final OwnNode host;
    private final Broadcast.Terms terms;
    private final Carrier carrier;
    private final LossDetector loss;
    private final CompletableFuture<Void> opened = new CompletableFuture<>();
    private final Deque<Frame> sent = new ArrayDeque<>();
    private final Deque<Frame> unsent = new ArrayDeque<>();
    private final List<Flush> flushes = new ArrayList<>();
    private long frames;
    private long taken;
    private long acknowledged;
    private long bytes;
    private long progressNanos;
    private boolean isFlowing;
    private boolean isAcknowledging;
    private volatile Feed.Queue queue = Feed.Queue.NONE;

    /** Connects; nothing is sent before {@link #flow}. */
    PeerLink(OwnNode host, LoopContexts gate, long peer, Broadcast.Terms terms, Carrier carrier) {
        super(host.loopFor(peer), WINDOW, terms.maxMessages());
        this.host = host;
        this.stream = host.env().randomLong();
        this.terms = terms;
        this.carrier = carrier;
        this.loss = new LossDetector(host.env());
        connect(
                gate,
                new Connect(
                        MqttVersion.V5,
                        InnerIds.link(host.id(), peer),
                        false,
                        0,
                        null,
                        null,
                        null,
                        expiry(terms.maxAge().toSeconds())));
    }

    static boolean isGroup(String filter) {
        return filter.startsWith("$share/");
    }

    /** The subscription identifier of a shared filter, by which both nodes know the group of a message. It is stored. */
    static int mark(String group) {
        CRC32C sum = new CRC32C();
        sum.update(group.getBytes(UTF_8));
        return 1 + (int) (sum.getValue() % MOST_MARK);
    }

    /** Done when it has its session, or has been refused. */
    CompletableFuture<Void> opened() {
        return opened;
    }

    /** Changes what it subscribes to. If that is refused it closes, and the next one finds out what is missing. */
    CompletableFuture<Void> change(List<Command.Filter> added, List<String> removed) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        onLoop(() -> {
            List<Command> commands = new ArrayList<>(2);
            Session own = session();
            if (isConnected() && !added.isEmpty()) {
                commands.add(new Command.Subscribe(
                        host.services().node(), own.clientId(), own.epoch(), own.nextCommandNumber(), added, false));
            }
            if (isConnected() && !removed.isEmpty()) {
                commands.add(new Command.Unsubscribe(
                        host.services().node(), own.clientId(), own.epoch(), own.nextCommandNumber(), removed));
            }
            OwnNode.all(commands.stream().map(host::submit)).thenAccept(replies -> {
                if (replies.stream().anyMatch(CommandReply.Refused.class::isInstance)) {
                    disconnect();
                }
                done.complete(null);
            });
        });
        return done;
    }

    /** The subscription for a filter of the peer; only a shared one can be on {@linkplain SharedGroup#STANDBY standby}. */
    static Command.Filter filter(String text, boolean isStandby) {
        return isGroup(text)
                ? new Command.Filter(
                        TopicFilter.parse(text).orElseThrow(),
                        new SubscriptionOptions(
                                QoS.AT_LEAST_ONCE, false, false, isStandby ? SharedGroup.STANDBY : 2, mark(text)))
                : new Command.Filter(
                        new TopicFilter(text, TopicFilter.Kind.PLAIN, null, 0, text),
                        SubscriptionOptions.of(QoS.AT_LEAST_ONCE));
    }

    /** Says whether the node is there; called again and again. */
    void flow(boolean flows) {
        onLoop(() -> {
            isFlowing = flows;
            if (isConnected()) {
                queue = session().outbound().feed().view();
                if (!flows) {
                    session().setReceiverFull(false);
                }
                probeIfStalled();
                send(false);
            }
            endFlushes();
        });
    }

    /** The probe repeats the last acknowledged frame without its messages, which every release acknowledges. */
    private void probeIfStalled() {
        if (isFlowing && !sent.isEmpty() && loss.startsProbe(host.env().nanoTime() - progressNanos)) {
            Frame probe = new Frame(sent.getFirst().number - 1);
            probe.probe = sent.getLast().number;
            carrier.carry(this, probe, true);
        }
    }

    /** While the storage of the reachable node is full, this queue rejects its publishers. */
    void setPeerFull(boolean isFull) {
        onLoop(() -> {
            if (isConnected()) {
                session().setReceiverFull(isFull);
            }
        });
    }

    /** The carrier takes frames again; {@code anew} if it may have lost some. */
    void ready(boolean anew) {
        onLoop(() -> send(anew));
    }

    /** The node has taken all frames up to one. */
    void acknowledge(long upTo, boolean hasGap) {
        onLoop(() -> {
            // the window opens afterwards, so that the session sends a frame and not one for each
            isAcknowledging = true;
            for (Deque<Frame> some : List.of(sent, unsent)) {
                while (!some.isEmpty() && some.peek().number <= upTo) {
                    settle(some.poll());
                }
            }
            isAcknowledging = false;
            goOn();
            send(loss.isLoss(hasGap));
            endFlushes();
        });
    }

    private void settle(Frame frame) {
        loss.onProgress();
        progressNanos = host.env().nanoTime();
        acknowledged += frame.items.size();
        bytes -= frame.bytes;
        for (Item item : frame.items) {
            if (item.packetId != 0) {
                say(new PubAck(item.packetId, ReasonCode.SUCCESS, PropertySet.NONE));
            }
        }
    }

    /** Completes when the node has all that was routed until now, or with false when it is not there. */
    CompletableFuture<Boolean> flush() {
        if (!isConnected()) {
            return CompletableFuture.completedFuture(false);
        }
        return host.behindMessages(loop(), done -> {
            // those of the connection before may not have been taken again yet
            flushes.add(new Flush(taken + waiting(), done));
            endFlushes();
        });
    }

    private long waiting() {
        return (long) session().outbound().queued() + session().outbound().inflight();
    }

    private void endFlushes() {
        flushes.removeIf(flush -> {
            boolean isDone = isConnected() && (acknowledged >= flush.upTo || acknowledged == taken && waiting() == 0);
            return flush.done.isDone() || (isDone || !isFlowing || isClosed()) && flush.done.complete(isDone);
        });
    }

    /** What waited at the last call of {@link #flow}. */
    Feed.Queue queue() {
        return queue;
    }

    /** Leaves the session, which goes on queueing. */
    void release() {
        disconnect();
    }

    /** Ends the session. */
    void end() {
        onLoop(() -> say(new Disconnect(ReasonCode.SUCCESS, expiry(0))));
    }

    private void send(boolean anew) {
        if (anew) {
            loss.onRetransmit();
        }
        while (anew && !sent.isEmpty()) {
            unsent.addFirst(sent.pollLast());
        }
        while (isFlowing && !unsent.isEmpty() && carrier.carry(this, unsent.peek(), sent.isEmpty())) {
            progressNanos =
                    sent.isEmpty() && !unsent.peek().isSealed ? host.env().nanoTime() : progressNanos;
            unsent.peek().isSealed = true;
            sent.add(unsent.poll());
        }
    }

    @Override
    public boolean publish(
            Message message,
            SharedFrames shared,
            QoS qos,
            boolean retain,
            boolean dup,
            int packetId,
            int[] subscriptionIds) {
        int size = Weight.of(message);
        // a retained one goes with its copy
        if (size > PeerNetwork.MAX_FRAME_BYTES / 2 - FRAME_BYTES) {
            return false;
        }
        Frame frame = unsent.peekLast();
        if (frame == null) {
            loop().afterInput(() -> send(false));
        }
        if (frame == null
                || frame.isSealed
                || frame.items.size() == terms.batchSize()
                || frame.bytes + size > FRAME_BYTES) {
            frame = new Frame(++frames);
            unsent.add(frame);
        }
        frame.items.add(new Item(message, subscriptionIds == null ? 0 : subscriptionIds[0], packetId));
        frame.bytes += size;
        bytes += size;
        taken++;
        session().context().counters().add(Counter.FORWARDED);
        return true;
    }

    @Override
    public boolean isWritable() {
        return isFlowing && !isAcknowledging && taken - acknowledged < WINDOW && bytes < WINDOW_BYTES;
    }

    @Override
    protected void connected() {
        session().outbound().feed().bound(terms.maxBytes(), terms.maxAge());
        opened.complete(null);
    }

    /** It asks nothing. */
    @Override
    protected void answered(MqttPacket packet) {}

    @Override
    protected void closed() {
        sent.clear();
        unsent.clear();
        endFlushes();
        opened.complete(null);
    }

    /** It says nothing that would have to wait. */
    @Override
    public void pauseReading() {}

    @Override
    public void resumeReading() {}
}
