package org.rmqtt.transport.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;

/**
 * Decodes a client's frames (RFC 6455, section 5) as a stream. It buffers only a header and the payload of a control frame, so a data
 * frame may have any size. Confined to the channel's loop.
 */
final class FrameParser {
    private static final int FIN = 0x80;
    private static final int RESERVED_BITS = 0x70;
    private static final int MASKED = 0x80;
    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;
    private static final int TWO_BYTE_LENGTH = 126;
    private static final int EIGHT_BYTE_LENGTH = 127;
    private static final int MAX_HEADER_BYTES = 14;

    /** Why the stream has ended; {@code violation} is null after a Close frame. */
    record End(WebSocketCloseStatus status, @Nullable String violation) {}

    private final ByteBuffer header = ByteBuffer.allocate(MAX_HEADER_BYTES);
    private int opcode;
    private long remaining;
    /** Rotated so that its highest byte applies to the next byte of the payload. */
    private int mask;

    private boolean expectsContinuation;
    private ByteBuf control = Unpooled.EMPTY_BUFFER;
    private @Nullable End end;

    /** Null while the stream continues. */
    @Nullable
    End end() {
        return end;
    }

    /** Replaces the readable bytes with the payload of the data frames among them, up to the {@link #end} of the stream. */
    void decode(ByteBuf bytes, Consumer<ByteBuf> onPing) {
        int start = bytes.readerIndex();
        int decoded = start;
        while (bytes.isReadable() && end == null) {
            int count = (int) Math.min(remaining, bytes.readableBytes());
            if (remaining == 0) {
                if (!readHeader(bytes)) {
                    break;
                }
            } else if (opcode < CLOSE) {
                unmask(bytes, count, bytes, decoded);
                decoded += count;
            } else {
                unmask(bytes, count, control, control.capacity() - (int) remaining);
            }
            if (remaining == 0 && opcode >= CLOSE) {
                onControlFrame(onPing);
            }
        }
        bytes.setIndex(start, decoded);
    }

    /** Returns whether the header is complete and valid. */
    private boolean readHeader(ByteBuf bytes) {
        if (!fillHeader(bytes, 2)) {
            return false;
        }
        int first = header.get(0);
        int length = header.get(1) & 0x7F;
        opcode = first & 0x0F;
        end = check(first, length);
        int maskOffset = length == EIGHT_BYTE_LENGTH ? 10 : length == TWO_BYTE_LENGTH ? 4 : 2;
        if (end != null || !fillHeader(bytes, maskOffset + Integer.BYTES)) {
            return false;
        }
        remaining = switch (length) {
            case EIGHT_BYTE_LENGTH -> header.getLong(2);
            case TWO_BYTE_LENGTH -> header.getChar(2);
            default -> length;
        };
        mask = header.getInt(maskOffset);
        header.clear();
        if (remaining < 0) {
            end = invalid("negative length");
        } else if (opcode < CLOSE) {
            expectsContinuation = (first & FIN) == 0;
        } else {
            control = Unpooled.wrappedBuffer(new byte[length]);
        }
        return end == null;
    }

    private boolean fillHeader(ByteBuf bytes, int size) {
        while (header.position() < size && bytes.isReadable()) {
            header.put(bytes.readByte());
        }
        return header.position() >= size;
    }

    private @Nullable End check(int first, int length) {
        if ((first & RESERVED_BITS) != 0) {
            return invalid("a reserved bit is set");
        }
        if ((header.get(1) & MASKED) == 0) {
            return invalid("it is not masked");
        }
        return switch (opcode) {
            case TEXT ->
                new End(
                        WebSocketCloseStatus.INVALID_MESSAGE_TYPE,
                        "the client sent a WebSocket frame that is not binary [MQTT5-6.0.0-1]");
            case BINARY -> expectsContinuation ? invalid("expected a continuation frame") : null;
            case CONTINUATION -> expectsContinuation ? null : invalid("unexpected continuation frame");
            case CLOSE, PING, PONG ->
                (first & FIN) == 0 || length >= TWO_BYTE_LENGTH
                        ? invalid("a control frame is fragmented or exceeds 125 bytes")
                        : null;
            default -> invalid("unknown opcode " + opcode);
        };
    }

    /** The target may be the source, at an index that has been read. */
    private void unmask(ByteBuf source, int count, ByteBuf target, int index) {
        long wideMask = ((long) mask << Integer.SIZE) | Integer.toUnsignedLong(mask);
        int done = 0;
        for (; done + Long.BYTES <= count; done += Long.BYTES) {
            target.setLong(index + done, source.readLong() ^ wideMask);
        }
        for (; done < count; done++) {
            mask = Integer.rotateLeft(mask, Byte.SIZE);
            target.setByte(index + done, source.readByte() ^ mask);
        }
        remaining -= count;
    }

    private void onControlFrame(Consumer<ByteBuf> onPing) {
        ByteBuf payload = control;
        control = Unpooled.EMPTY_BUFFER;
        if (opcode == PING) {
            onPing.accept(payload);
        } else if (opcode == CLOSE) {
            // its status and reason are ignored, so that a wrong one cannot cost the packets before it
            end = new End(WebSocketCloseStatus.NORMAL_CLOSURE, null);
        }
    }

    private static End invalid(String reason) {
        return new End(WebSocketCloseStatus.PROTOCOL_ERROR, "invalid WebSocket frame: " + reason);
    }
}
