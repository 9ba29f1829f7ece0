package org.rmqtt.transport.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The direct memory that a client occupies by not reading. */
class OutputTest {
    private static final int PACKET = 1000;

    private boolean isReading;
    private boolean isScarce;
    private long inChannel;
    private final EmbeddedChannel channel = new EmbeddedChannel() {
        @Override
        protected void doWrite(ChannelOutboundBuffer pending) throws Exception {
            if (isReading) {
                super.doWrite(pending);
            }
        }
    };
    private final Output output = new Output(channel, bytes -> inChannel += bytes, allocator -> isScarce);

    @AfterEach
    void release() {
        output.release();
        channel.finishAndReleaseAll();
    }

    private int fill() {
        int bytes = 0;
        for (; output.isWritable(); bytes += PACKET) {
            output.buffer().writeZero(PACKET);
            output.spill();
        }
        return bytes;
    }

    private int drain() {
        isReading = true;
        output.flush();
        isReading = false;
        int bytes = 0;
        for (ByteBuf each = channel.readOutbound(); each != null; each = channel.readOutbound()) {
            bytes += each.readableBytes();
            each.release();
        }
        return bytes;
    }

    @Test
    void aBufferStopsGrowingWhileMemoryIsScarce() {
        output.buffer();
        isScarce = true;
        assertThat(fill()).isBetween(8 << 10, (8 << 10) + PACKET).isEqualTo(drain());
        isScarce = false;
        assertThat(fill()).isBetween(64 << 10, (64 << 10) + PACKET).isEqualTo(drain());
    }

    @Test
    void aLargePayloadStaysInTheHeapWhileMemoryIsScarce() {
        isScarce = true;
        output.append(Unpooled.wrappedBuffer(new byte[500_000]));
        output.flush();
        assertThat(inChannel).isEqualTo(8 << 10);
        assertThat(drain()).isEqualTo(500_000);
        assertThat(output.isWritable()).isTrue();
    }
}
