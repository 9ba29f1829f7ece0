package org.rmqtt.sparkplug;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Rewrites {@code uint64 timestamp = 1} of a Sparkplug B payload in the Protocol Buffers wire format. All other fields, including
 * {@code bdSeq} and extensions, are copied byte for byte.
 */
final class PayloadTimestamp {
    private static final int VARINT = 0;
    private static final int FIXED_64 = 1;
    private static final int LENGTH_DELIMITED = 2;
    private static final int FIXED_32 = 5;
    private static final int TIMESTAMP_TAG = 1 << 3 | VARINT;

    private PayloadTimestamp() {}

    /** The payload with the given timestamp; empty if the payload is empty or malformed. */
    static Optional<byte[]> replace(byte[] payload, long epochMillis) {
        if (payload.length == 0) {
            return Optional.empty();
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(payload.length + 11);
        out.write(TIMESTAMP_TAG);
        writeVarint(out, epochMillis);
        ByteBuffer in = ByteBuffer.wrap(payload);
        try {
            while (in.hasRemaining()) {
                int start = in.position();
                if (skipField(in) != TIMESTAMP_TAG) {
                    out.write(payload, start, in.position() - start);
                }
            }
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
        return Optional.of(out.toByteArray());
    }

    /** Returns the field's tag. */
    private static long skipField(ByteBuffer in) {
        long tag = readVarint(in);
        long length = switch ((int) tag & 7) {
            case VARINT -> {
                readVarint(in);
                yield 0;
            }
            case FIXED_64 -> Long.BYTES;
            case LENGTH_DELIMITED -> readVarint(in);
            case FIXED_32 -> Integer.BYTES;
            default -> throw new IllegalArgumentException("unsupported wire type");
        };
        if (tag >>> 3 == 0 || length < 0 || length > in.remaining()) {
            throw new IllegalArgumentException("invalid field number or length");
        }
        in.position(in.position() + (int) length);
        return tag;
    }

    private static long readVarint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("varint longer than ten bytes");
    }

    private static void writeVarint(ByteArrayOutputStream out, long value) {
        long rest = value;
        for (; rest >>> 7 != 0; rest >>>= 7) {
            out.write((int) rest & 0x7F | 0x80);
        }
        out.write((int) rest);
    }
}
