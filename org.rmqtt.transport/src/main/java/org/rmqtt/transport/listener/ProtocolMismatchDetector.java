package org.rmqtt.transport.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reports a client whose first bytes belong to another protocol than the next stage expects. That stage would only see malformed
 * input, or wait for more. It passes all input on, and removes itself after the first read. Confined to the channel's loop.
 */
final class ProtocolMismatchDetector extends ChannelInboundHandlerAdapter {
    private static final Protocol[] PROTOCOLS = Protocol.values();
    private static final int PREFIX_BYTES = 6;

    private final Protocol expected;
    private final Consumer<String> onMismatch;

    /** What a connection, or the inside of its TLS, may begin with. */
    enum Protocol {
        PROXY("a PROXY header", "PROXY |\r\n\r\n\0\r"),
        TLS("TLS", "\026\003"),
        WEBSOCKET("HTTP or WebSocket", "GET "),
        MQTT("raw MQTT", "\020");

        private final String label;
        private final Pattern prefix;

        Protocol(String label, String prefix) {
            this.label = label;
            this.prefix = Pattern.compile(prefix);
        }
    }

    ProtocolMismatchDetector(Protocol expected, Consumer<String> onMismatch) {
        this.expected = expected;
        this.onMismatch = onMismatch;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        String start = bytes.toString(
                bytes.readerIndex(), Math.min(PREFIX_BYTES, bytes.readableBytes()), StandardCharsets.ISO_8859_1);
        for (Protocol found : PROTOCOLS) {
            if (found != expected && found.prefix.matcher(start).lookingAt()) {
                onMismatch.accept(reason(found));
            }
        }
        ctx.pipeline().remove(this);
        ctx.fireChannelRead(message);
    }

    private String reason(Protocol found) {
        return "the client sent " + found.label + ", but this listener expects " + expected.label
                + (found == Protocol.PROXY || expected == Protocol.PROXY
                        ? ": check proxy_protocol and the load balancer"
                        : ": check the client's port and URL scheme");
    }
}
