package org.rmqtt.bridge.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttMessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.bridge.Parcel;

/**
 * Collects the messages and pings of one connection, writes them, and reports their progress to the {@link ResponseTimer}. The feed's window bounds it.
 * Guarded by the lock of {@link Sending}.
 */
final class Output {
    private static final int SLICE_BYTES = 64 << 10;

    /** QoS 0 gets no acknowledgement, so a PINGREQ after this many bytes shows how far the server has read. */
    private static final int PING_BYTES = 32 << 10;

    private final Channel channel;
    private final ResponseTimer timer;
    private final AtomicInteger pendingWrites = new AtomicInteger();
    private @Nullable ByteBuf buffer;
    private List<Parcel> atMostOnce = new ArrayList<>();
    private long flushedOffset;
    private long requestedOffset;

    /** Completes when all flushed bytes have been passed to the loop. */
    private CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

    Output(Channel channel, ResponseTimer timer) {
        this.channel = channel;
        this.timer = timer;
    }

    /** Where to append the next packet. */
    ByteBuf buffer() {
        if (buffer == null) {
            buffer = channel.alloc().buffer();
        }
        return buffer;
    }

    long offset() {
        return flushedOffset + (buffer == null ? 0 : buffer.readableBytes());
    }

    /** The appended packet gets a response. Returns its end offset. */
    long endRequest() {
        requestedOffset = offset();
        timer.requested(requestedOffset);
        return requestedOffset;
    }

    /** The appended packet has QoS 0, and counts as delivered once it is written. */
    void endAtMostOnce(Parcel parcel) {
        atMostOnce.add(parcel);
        if (offset() - requestedOffset >= PING_BYTES) {
            ping();
        }
    }

    void ping() {
        buffer().writeByte(MqttMessageType.PINGREQ.value() << 4).writeByte(0);
        requestedOffset = offset();
        timer.pinged(requestedOffset);
    }

    boolean isWriting() {
        return pendingWrites.get() > 0;
    }

    /** The next flush and all later ones wait for a commit, and are discarded if it fails. */
    void holdUntil(CompletableFuture<Void> commit) {
        released = CompletableFuture.allOf(released, commit);
    }

    /** Writes what was appended, and then calls back on the loop if that has delivered messages. */
    void flush(Runnable onDelivery) {
        ByteBuf bytes = buffer;
        if (bytes == null) {
            return;
        }
        List<Parcel> parcels = atMostOnce;
        long start = flushedOffset;
        flushedOffset = offset();
        atMostOnce = new ArrayList<>();
        buffer = null;
        pendingWrites.incrementAndGet();
        // in one task, so that no other packet gets between the slices
        Runnable task = () -> write(bytes, start, parcels, onDelivery);
        if (released.state() == Future.State.SUCCESS) {
            channel.eventLoop().execute(task);
            return;
        }
        released = released.thenRun(() -> channel.eventLoop().execute(task)).whenComplete((done, failure) -> {
            if (failure != null) {
                bytes.release();
            }
        });
    }

    private void write(ByteBuf bytes, long start, List<Parcel> parcels, Runnable onDelivery) {
        while (bytes.readableBytes() > SLICE_BYTES) {
            long end = start + bytes.readerIndex() + SLICE_BYTES;
            channel.write(bytes.readRetainedSlice(SLICE_BYTES)).addListener(done -> timer.written(end));
        }
        // as a slice, because the TLS handler may append to a buffer that it is given
        channel.writeAndFlush(bytes.slice()).addListener(done -> {
            pendingWrites.decrementAndGet();
            if (done.isSuccess() && !parcels.isEmpty()) {
                parcels.forEach(Parcel::delivered);
                onDelivery.run();
            }
        });
    }
}
