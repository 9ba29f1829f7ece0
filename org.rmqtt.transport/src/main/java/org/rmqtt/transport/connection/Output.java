package org.rmqtt.transport.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.WriteBufferWaterMark;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * What has been sent on a connection and not been written to its channel: one buffer, which an idle connection does not
 * have. The channel copies what it gets from the heap, so it gets a large payload a piece at a time, as the client takes
 * it. While memory outside the heap is scarce, a client that does not read has little waiting there. Confined to the
 * connection's loop.
 */
final class Output {
    private static final int SMALL = 256;
    private static final int CHECK_BYTES = WaterMarks.SCARCE.high();

    private final Channel channel;
    private final IntConsumer onSent;
    private final Predicate<ByteBufAllocator> isScarce;
    /** Null unless each packet is written separately. */
    private final TlsRecords records;

    private ByteBuf buffer;
    private int expected = SMALL;
    private ChannelFuture lastWrite;
    private int highWaterMark = WaterMarks.HIGH;
    /** The size at which the buffer is next compared with the high-water mark. */
    private int nextCheck = CHECK_BYTES;

    /** A buffer of which the channel has a part, and what comes behind it; null if there is none. */
    private ArrayDeque<ByteBuf> rest;

    /** {@code onSent} gets the size of each write, and {@code isScarce} says whether direct memory is scarce. */
    Output(Channel channel, IntConsumer onSent, Predicate<ByteBufAllocator> isScarce) {
        this.channel = channel;
        this.onSent = onSent;
        this.isScarce = isScarce;
        this.records = TlsRecords.of(channel);
    }

    /** The buffer to append to. */
    ByteBuf buffer() {
        if (buffer == null) {
            if (expected > CHECK_BYTES) {
                updateWaterMarks();
            }
            buffer = channel.alloc().directBuffer(Math.min(expected, highWaterMark));
        }
        return buffer;
    }

    /** Appends a buffer that other connections write too, without copying it; takes it over. */
    void append(ByteBuf shared) {
        write();
        put(shared);
    }

    /** Hands a buffer that has become large to the channel, so that it need not grow. */
    void spill() {
        if (buffer != null && buffer.readableBytes() >= nextCheck) {
            updateWaterMarks();
            nextCheck = Math.min(highWaterMark, buffer.readableBytes() + CHECK_BYTES);
            if (buffer.readableBytes() >= highWaterMark) {
                write();
            }
        }
    }

    private void updateWaterMarks() {
        WriteBufferWaterMark marks = isScarce.test(channel.alloc()) ? WaterMarks.SCARCE : WaterMarks.CHANNEL;
        if (marks.high() != highWaterMark) {
            highWaterMark = marks.high();
            channel.config().setWriteBufferWaterMark(marks);
        }
    }

    /** How many bytes wait here and in the channel. */
    long pendingBytes() {
        long pending = pendingInChannel();
        if (rest != null) {
            pending += rest.stream().mapToLong(ByteBuf::readableBytes).sum();
        }
        return pending + (buffer == null ? 0 : buffer.readableBytes());
    }

    private long pendingInChannel() {
        ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
        return outbound == null ? 0 : outbound.totalPendingWriteBytes();
    }

    /** Whether the channel and this buffer are below the high-water mark. */
    boolean isWritable() {
        return channel.isWritable() && rest == null && (buffer == null || buffer.readableBytes() < highWaterMark);
    }

    /** Writes everything to the socket, as far as it takes it. */
    void flush() {
        write();
        flushChannel();
        while (rest != null && channel.isWritable()) {
            feed();
            flushChannel();
        }
    }

    private void flushChannel() {
        if (records != null) {
            records.onFlush();
        }
        channel.flush();
    }

    /** The channel takes more: it gets what is left of a buffer. */
    void onWritable() {
        if (rest != null) {
            flush();
        }
    }

    /** The future of the last write, or null if there is none that is not done; the channel gets everything before. */
    ChannelFuture lastWrite() {
        if (rest != null) {
            if (records != null) {
                records.coalesce();
            }
            rest.forEach(this::send);
            rest = null;
            channel.flush();
        }
        return lastWrite == null || lastWrite.isDone() ? null : lastWrite;
    }

    /** Whether the last write has failed. */
    boolean hasFailed() {
        return lastWrite != null && lastWrite.cause() != null;
    }

    /** Forgets what has not been written. */
    void release() {
        if (buffer != null) {
            buffer.release();
            buffer = null;
        }
        if (rest != null) {
            rest.forEach(ByteBuf::release);
            rest = null;
        }
    }

    private void write() {
        ByteBuf full = buffer;
        if (full == null) {
            return;
        }
        buffer = null;
        nextCheck = CHECK_BYTES;
        if (!full.isReadable()) {
            full.release();
            return;
        }
        expected = Math.max(SMALL, Math.min(highWaterMark, (expected + full.readableBytes()) / 2));
        put(full);
    }

    private void put(ByteBuf bytes) {
        updateWaterMarks();
        if (rest != null) {
            rest.add(bytes);
        } else if (records == null && (bytes.isDirect() || bytes.readableBytes() <= highWaterMark)) {
            send(bytes);
        } else {
            rest = new ArrayDeque<>(2);
            rest.add(bytes);
            feed();
        }
    }

    /** Gives the channel pieces until it has enough. */
    private void feed() {
        updateWaterMarks();
        while (rest != null && channel.isWritable() && (records == null || !records.needsFlush())) {
            ByteBuf first = rest.peek();
            int size = records == null ? highWaterMark : records.next(first, highWaterMark);
            if (first.readableBytes() > size) {
                send(first.readRetainedSlice(size));
            } else {
                rest.poll();
                if (rest.isEmpty()) {
                    rest = null;
                }
                send(first);
            }
        }
    }

    private void send(ByteBuf bytes) {
        onSent.accept(bytes.readableBytes());
        ChannelFuture written = channel.write(bytes);
        lastWrite = written;
        if (written.cause() != null && !(written.cause() instanceof IOException)) {
            // there was no memory for it, and the client would take what follows for the rest of this packet
            channel.close();
        }
    }
}
