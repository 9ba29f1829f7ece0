package org.rmqtt.transport.websocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.transport.codec.Bytes.hex;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.transport.codec.Bytes;

class FrameParserTest {
    private final FrameParser parser = new FrameParser();
    private final List<byte[]> pings = new ArrayList<>();

    private byte[] decode(byte[] frames, int readSize) {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        for (int at = 0; at < frames.length; at += readSize) {
            ByteBuf read = Unpooled.wrappedBuffer(frames).setIndex(at, Math.min(frames.length, at + readSize));
            parser.decode(read, ping -> pings.add(ByteBufUtil.getBytes(ping)));
            data.writeBytes(ByteBufUtil.getBytes(read));
        }
        return data.toByteArray();
    }

    private static ByteBuf payload(int size) {
        return Unpooled.wrappedBuffer(pattern(size));
    }

    private static byte[] pattern(int size) {
        byte[] bytes = new byte[size];
        for (int i = 0; i < size; i++) {
            bytes[i] = (byte) (i % 251);
        }
        return bytes;
    }

    private static byte[] encode(Object... frames) {
        EmbeddedChannel channel = new EmbeddedChannel(new WebSocket13FrameEncoder(() -> 0x91A2_B3C4));
        channel.writeOutbound(frames);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        channel.outboundMessages().forEach(each -> bytes.writeBytes(ByteBufUtil.getBytes((ByteBuf) each)));
        channel.finishAndReleaseAll();
        return bytes.toByteArray();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5, 9, 13, 1000, 1 << 20})
    void decodesAllDataBeforeTheCloseWhereverAReadEnds(int readSize) {
        byte[] frames = encode(
                new BinaryWebSocketFrame(false, 0, payload(125)),
                new PingWebSocketFrame(payload(125)),
                new ContinuationWebSocketFrame(false, 0, payload(0)),
                new PongWebSocketFrame(payload(3)),
                new ContinuationWebSocketFrame(payload(65_535)),
                new PingWebSocketFrame(payload(0)),
                new BinaryWebSocketFrame(payload(65_536)),
                new CloseWebSocketFrame(WebSocketCloseStatus.ENDPOINT_UNAVAILABLE),
                new BinaryWebSocketFrame(payload(1)));

        assertThat(decode(frames, readSize)).isEqualTo(Bytes.of(pattern(125), pattern(65_535), pattern(65_536)));
        assertThat(pings).containsExactly(pattern(125), pattern(0));
        assertThat(parser.end()).isEqualTo(new FrameParser.End(WebSocketCloseStatus.NORMAL_CLOSURE, null));
    }

    @ParameterizedTest
    @CsvSource({
        "82 01, not masked",
        "C2 80, reserved bit",
        "83 80, unknown opcode",
        "8B 80, unknown opcode",
        "80 80, unexpected continuation",
        "02 80 00000000 82 80, expected a continuation",
        "09 80, control frame",
        "89 FE, control frame",
        "82 FF 8000000000000000 00000000, negative length"
    })
    void anInvalidFrameEndsTheStreamAfterTheDataBeforeIt(String frame, String reason) {
        byte[] valid = hex("82 81 00000000 2A");

        assertThat(decode(Bytes.of(valid, hex(frame), valid), 100)).containsExactly(0x2A);
        assertThat(parser.end().status()).isEqualTo(WebSocketCloseStatus.PROTOCOL_ERROR);
        assertThat(parser.end().violation()).contains(reason);
    }
}
