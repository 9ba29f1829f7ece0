package org.rmqtt.transport.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.CodecException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.ConnectionGate;
import org.rmqtt.api.connection.ConnectionHandler;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.Negotiated;
import org.rmqtt.api.connection.SendProgress;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.overload.FairSlots;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.transport.codec.decode.CodecViolation;
import org.rmqtt.transport.codec.encode.DirectMemory;
import org.rmqtt.transport.codec.encode.PublishEncoder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection on a Netty channel: the last handler of the channel's pipeline, which gets the bytes of MQTT and nothing
 * else, whatever carries them.
 *
 * <p>Everything happens on the channel's event loop, which is the loop of the connection, except {@link #id()}, {@link
 * #info()} and {@link #loop()}.
 */
public final class NettyConnection extends ChannelInboundHandlerAdapter implements Connection, FlushQueue.Flushable {
    private static final Logger LOG = LoggerFactory.getLogger(NettyConnection.class);
    private static final AtomicLong IDS = new AtomicLong();

    /** How long the socket of a client that has gone is still read. */
    private static final long DRAIN_SECONDS = 2;

    // lives as long as the connection
    private final long id = IDS.incrementAndGet();
    private final ConnectionInfo info;
    private final ConnectionGate gate;
    private final FlushQueues flushQueues;
    private final FairSlots handshakeSlots;
    private final ConnectObserver observer;
    private Channel channel;
    private Output output;
    private PacketWriter writer;
    private Inbound inbound;
    /** Null if the channel is one stream. */
    private StreamChooser streams;

    private ConnectionHandler handler;

    // the state
    private volatile SessionLoop loop;
    private boolean isDirty;
    private boolean isUrgent;
    private boolean wasFull;

    /** From CONNACK on, unless there is an internal error. */
    private boolean drainsAfterClose;

    /** Nothing can be sent any more. What the client has sent is still handed out, even after the channel has closed. */
    private boolean isBroken;

    private boolean isClosed;
    private Throwable closeCause;
    private boolean isTimedOut;
    private long lastReadNanos = System.nanoTime();
    private long writtenBytes;
    private ConnectionCloser closer;
    private ConnectionMove move;

    /**
     * A connection that opens when it is added to the pipeline of its channel.
     *
     * @param loop the loop that owns the channel's event loop
     */
    public NettyConnection(
            ConnectionInfo info,
            SessionLoop loop,
            ConnectionGate gate,
            FlushQueues flushQueues,
            FairSlots handshakeSlots,
            ConnectObserver observer) {
        this.info = info;
        this.loop = loop;
        this.gate = gate;
        this.flushQueues = flushQueues;
        this.handshakeSlots = handshakeSlots;
        this.observer = observer;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        channel = ctx.channel();
        streams = channel instanceof StreamChooser.Source source ? source.streams() : null;
        output = new Output(channel, this::onSent, DirectMemory::isScarce);
        writer = new PacketWriter(channel, output);
        inbound = new Inbound(this, channel, info.policy());
        isClosed = !channel.isActive();
        if (!isClosed) {
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            try {
                handler = gate.open(this);
            } catch (RuntimeException e) {
                isClosed = true;
                onFailure(e);
            }
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        lastReadNanos = System.nanoTime();
        if (closer != null || isClosed) {
            ReferenceCountUtil.release(message);
            return;
        }
        ByteBuf bytes = (ByteBuf) message;
        handler.onReceived(bytes.readableBytes());
        inbound.read(bytes);
    }

    /** The client is not late: it was not read. */
    void touch() {
        lastReadNanos = System.nanoTime();
    }

    /** Whether packets may be handed out: it is not closing and not on its way to another loop. */
    boolean isOpen() {
        return move == null && closer == null && !isClosed;
    }

    ConnectionHandler handler() {
        return handler;
    }

    /** Hands a packet of the client to the core. */
    void onPacket(MqttPacket packet) {
        if (streams != null) {
            streams.received(packet);
        }
        if (packet instanceof Connect connect) {
            observer.onConnect(connect);
        }
        handler.onPacket(packet);
    }

    private void changeStream(ByteBuf change) {
        if (change != null) {
            output.append(change);
        }
    }

    /** The client sends nothing more, and everything before has been handed out. */
    void onDrained() {
        startClosing(false);
    }

    void onViolation(CodecViolation violation) {
        // No CONNECT has named MQTT: a health probe or a port scan, not a client. An oversized CONNECT is refused
        // unread.
        if (inbound.version() == null && violation.reason() != ReasonCode.PACKET_TOO_LARGE) {
            LOG.debug("Connection {} from {} closed: not MQTT: {}", id, info.remoteText(), violation.detail());
            refused("the client did not send an MQTT CONNECT: " + violation.detail());
            startClosing(true);
            return;
        }
        if (violation.answer() != CodecViolation.Answer.HANDLER) {
            writer.refuse(violation);
            startClosing(true);
        }
        handler.onViolation(violation.reason(), violation.detail());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelOutputShutdownEvent) {
            loop.execute(this::onWriteFailed);
        }
        boolean isEnd = event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent;
        if (isEnd && closer == null) {
            inbound.end();
            if (isOpen() && isAbandoned()) {
                attempt(handler::onAbandoned);
            }
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (!channel.isWritable()) {
            wasFull = true;
        } else {
            output.onWritable();
            tellWritable();
        }
    }

    void onSent(int bytes) {
        writtenBytes += bytes;
        handler.onSent(bytes);
    }

    private void tellWritable() {
        if (wasFull && isOpen() && isWritable()) {
            wasFull = false;
            attempt(handler::onWritable);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (closeCause == null) {
            closeCause = cause;
        }
        if (isLost(cause) || cause instanceof CodecException) {
            LOG.debug("Connection {} from {} failed: {}", id, info.remoteText(), cause.toString());
            ctx.close();
        } else {
            onFailure(cause);
        }
    }

    /** Whether the client has gone: Netty packs some errors of a socket into unchecked exceptions. */
    private static boolean isLost(Throwable cause) {
        return cause instanceof IOException
                || cause instanceof UncheckedIOException
                || cause instanceof ChannelException;
    }

    /** Runs what is not ours, so that its failure closes this connection and touches no other. */
    private void attempt(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            onFailure(e);
        }
    }

    /** Something went wrong that is not the client's fault. */
    void onFailure(Throwable cause) {
        LOG.error("Connection {} from {} closed after an internal error", id, info.remoteText(), cause);
        closeCause = cause;
        drainsAfterClose = false;
        if (isBroken) {
            // the channel may have closed already
            loop.execute(this::onGone);
        }
        channel.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (move != null) {
            move.onInactive();
        } else if (drainsAfterClose && isOpen() && inbound.hasBacklog() && hasMemoryForBacklog()) {
            markBroken();
            inbound.end();
        } else {
            onGone();
        }
    }

    private boolean hasMemoryForBacklog() {
        if (DirectMemory.isScarce(channel.alloc())) {
            closeCause = new IOException("its unprocessed packets were discarded for lack of off-heap memory");
            return false;
        }
        return true;
    }

    /** A client that closes without reading its replies causes a reset. Its last packets may still be in the socket. */
    private void onWriteFailed() {
        if (isOpen() && !isBroken) {
            markBroken();
            if (!DirectMemory.isScarce(channel.alloc())) {
                inbound.readToEnd();
            }
            loop.schedule(channel::close, DRAIN_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void markBroken() {
        if (!isBroken) {
            isBroken = true;
            output.release();
            attempt(handler::onBroken);
        }
    }

    /** The channel is closed, or only waits for the client to close it: the handler hears it, once. */
    void onGone() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        inbound.release();
        output.release();
        attempt(() -> handler.onClosed(closer == null || isTimedOut || isBroken ? closeCause : null));
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public ConnectionInfo info() {
        return info;
    }

    @Override
    public SessionLoop loop() {
        return loop;
    }

    @Override
    public void negotiated(Negotiated parameters) {
        // an alias could overtake, on another stream, the packet that sets it
        writer.negotiated(
                streams == null
                        ? parameters
                        : new Negotiated(parameters.maximumPacketSize(), 0, parameters.problemInformation()));
        drainsAfterClose = true;
        if (channel instanceof DuplexChannel) {
            // a failed write then shuts down only the output
            channel.config().setAutoClose(false);
        }
        observer.onAccepted();
    }

    @Override
    public void refused(String reason) {
        observer.onRefused(reason);
    }

    @Override
    public void send(MqttPacket packet) {
        MqttVersion version = inbound.version();
        if (closer != null || isClosed || isBroken || version == null) {
            return;
        }
        if (streams != null) {
            changeStream(streams.before(packet));
        }
        if (writer.write(packet, version)) {
            appended(true);
        } else if (version.isV5()) {
            onTooLarge(packet);
        }
    }

    /** The client waits for this packet and does not take it, so silence would let it wait for ever. */
    private void onTooLarge(MqttPacket packet) {
        if (packet instanceof ConnAck) {
            // nothing comes before CONNACK, so nothing can tell the reason [MQTT5-3.14.0-1]
            startClosing(true);
            return;
        }
        String detail = "[MQTT5-3.1.2-24] " + packet.getClass().getSimpleName().toUpperCase(Locale.ROOT)
                + " is larger than the Maximum Packet Size of the client, " + writer.maximumPacketSize();
        loop.execute(() -> {
            if (isOpen()) {
                attempt(() -> handler.onViolation(ReasonCode.PACKET_TOO_LARGE, detail));
            }
        });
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
        if (closer != null || isClosed || isBroken) {
            return true;
        }
        if (streams != null) {
            changeStream(streams.before(message.topic()));
        }
        int header = PublishEncoder.header(qos, retain, dup);
        if (!writer.publish(message, shared, inbound.version(), header, packetId, subscriptionIds)) {
            return false;
        }
        appended(shared == null);
        return true;
    }

    private void appended(boolean isForThisClientOnly) {
        output.spill();
        if (!wasFull && !output.isWritable()) {
            wasFull = true;
        }
        if ((!isDirty || isForThisClientOnly && !isUrgent) && move == null) {
            isDirty = true;
            isUrgent = isForThisClientOnly;
            flushQueues.of(loop).add(this);
        }
    }

    @Override
    public boolean isUrgent() {
        return isUrgent;
    }

    @Override
    public void flushTurn() {
        if (isDirty && !isClosed) {
            isDirty = false;
            output.flush();
            tellWritable();
            if (output.hasFailed()) {
                // after the client's close_notify, TLS fails a write without sending it, so no reset follows
                onWriteFailed();
            }
        }
    }

    @Override
    public boolean isWritable() {
        return !isClosed && !isBroken && output.isWritable();
    }

    @Override
    public long pendingBytes() {
        return isClosed ? 0 : output.pendingBytes();
    }

    @Override
    public SendProgress sendProgress() {
        return isClosed || isBroken
                ? SendProgress.UNKNOWN
                : SendProgressProbe.measure(channel, writtenBytes, pendingBytes());
    }

    @Override
    public void pauseReading() {
        inbound.pause();
    }

    @Override
    public void resumeReading() {
        inbound.resumeLater(loop);
    }

    @Override
    public Optional<FairSlots> handshakeSlots() {
        return Optional.of(handshakeSlots);
    }

    @Override
    public int pendingHandshakes() {
        return observer.pendingHandshakes();
    }

    @Override
    public boolean isAbandoned() {
        return isClosed || inbound.isExhausted();
    }

    @Override
    public long lastReadNanos() {
        // whoever is not read for want of room is not late
        return inbound.waitsForRoom() ? System.nanoTime() : lastReadNanos;
    }

    @Override
    public void close(MqttPacket last) {
        if (closer != null || isClosed) {
            return;
        }
        if (last != null && inbound.version() != null) {
            if (streams != null) {
                changeStream(streams.before(last));
            }
            writer.write(last, inbound.version());
        }
        startClosing(!inbound.isOver());
    }

    /** Closes without a packet, and reports the timeout to the handler as the cause. */
    public void closeOnHandshakeTimeout() {
        if (closer == null && !isClosed) {
            isTimedOut = true;
            closeCause = new TimeoutException("handshake timeout");
            close(null);
        }
    }

    private void startClosing(boolean lingers) {
        inbound.release();
        closer = new ConnectionCloser(this, channel, output, lingers);
        if (isBroken) {
            loop.execute(this::onGone);
            channel.close();
        } else if (move == null) {
            closer.start();
        }
    }

    @Override
    public void moveTo(SessionLoop target, Runnable then) {
        if (move != null) {
            throw new IllegalStateException("connection " + id + " is already moving");
        }
        channel.config().setAutoRead(false);
        move = new ConnectionMove(this, channel, target, then);
        loop.execute(target == loop ? move::arrive : move::leave);
    }

    /** Before the channel leaves the old loop: no output and no task of this connection stays behind. */
    void prepareToLeave() {
        flushQueues.of(loop).remove(this);
        isDirty = false;
        if (!isClosed) {
            output.flush();
        }
    }

    /** The last step on the old loop. */
    void leaveFor(SessionLoop target) {
        loop = target;
    }

    /** The first step on the new loop. */
    void arrive(Runnable then) {
        move = null;
        if (closer != null) {
            closer.start();
            return;
        }
        output.flush();
        attempt(then);
        tellWritable();
        inbound.resume();
    }
}
