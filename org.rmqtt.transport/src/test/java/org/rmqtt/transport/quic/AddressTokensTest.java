package org.rmqtt.transport.quic;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AddressTokensTest {
    @Test
    void aTokenHoldsForItsAddressAndTimeAndNoByteOfItCanChange() {
        AtomicLong nanos = new AtomicLong();
        AddressTokens tokens = new AddressTokens(nanos::get);
        InetSocketAddress client = new InetSocketAddress("127.0.0.1", 1);
        ByteBuf token = Unpooled.buffer();
        tokens.writeToken(token, Unpooled.copyLong(42), client);

        assertThat(token.getLong(tokens.validateToken(token, client))).isEqualTo(42);
        assertThat(tokens.validateToken(token, new InetSocketAddress("127.0.0.2", 1)))
                .isNegative();
        for (int i = 0; i < token.readableBytes(); i++) {
            assertThat(tokens.validateToken(token.copy().setByte(i, token.getByte(i) ^ 1), client))
                    .isNegative();
            assertThat(tokens.validateToken(token.slice(0, i), client)).isNegative();
        }
        nanos.set(TimeUnit.MINUTES.toNanos(1));
        assertThat(tokens.validateToken(token, client)).isNegative();
    }
}
