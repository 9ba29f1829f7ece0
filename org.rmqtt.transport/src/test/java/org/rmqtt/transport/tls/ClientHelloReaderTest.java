package org.rmqtt.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.transport.codec.Bytes.hex;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.transport.codec.Bytes;

class ClientHelloReaderTest {
    private static final byte[] HELLO = Hellos.message("C02B", "0017", "0403", "0001 0001 02");

    private static byte[] records(byte[] message, int size) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int at = 0; at < message.length; at += size) {
            out.writeBytes(hex("16 0301"));
            out.writeBytes(Hellos.vector(Arrays.copyOfRange(message, at, Math.min(at + size, message.length))));
        }
        return out.toByteArray();
    }

    /** Sends one byte at a time, and checks that all of them are passed on. */
    private static ClientHello read(byte[] input) {
        List<ClientHello> hellos = new ArrayList<>();
        EmbeddedChannel channel = new EmbeddedChannel(new ClientHelloReader(hellos::add));
        for (byte each : input) {
            channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {each}));
        }
        ByteArrayOutputStream passed = new ByteArrayOutputStream();
        channel.inboundMessages().forEach(each -> passed.writeBytes(ByteBufUtil.getBytes((ByteBuf) each)));
        channel.finishAndReleaseAll();
        assertThat(passed.toByteArray()).isEqualTo(input);
        assertThat(hellos).hasSize(1);
        return hellos.get(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 50, 1000})
    void reassemblesRecordsOfAnySize(int size) {
        ClientHello hello = read(records(HELLO, size));

        assertThat(hello.offersSignature(0x0403)).isTrue();
        assertThat(hello.maxFragmentLength()).isEqualTo(1024);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10 0C 0004 4D",
                "16 0301 0000",
                "16 0301 4001",
                "16 0301 0004 01 010000",
                "16 0301 0004 02 000100",
                "16 0301 0004 01 000100 15 0301 0002"
            })
    void leavesOtherInputToTheEngineAtOnce(String input) {
        assertThat(read(hex(input))).isSameAs(ClientHello.EMPTY);
    }

    @Test
    void buffersNoMoreThanOneFullRecord() {
        byte[] endless = Bytes.of(hex("01 003000"), new byte[3000]);

        assertThat(read(records(endless, 1))).isSameAs(ClientHello.EMPTY);
    }

    @Test
    void aTruncatedMessageOffersNothing() {
        for (int length = 0; length < HELLO.length; length++) {
            assertThat(ClientHello.parse(Arrays.copyOf(HELLO, length))).isSameAs(ClientHello.EMPTY);
        }
    }
}
