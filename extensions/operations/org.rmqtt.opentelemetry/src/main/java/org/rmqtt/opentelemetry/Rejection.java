package org.rmqtt.opentelemetry;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * What a collector says of an export that it has taken, {@code partial_success} of OTLP's {@code
 * ExportMetricsServiceResponse}. It is all that is read of protobuf here, so that no library is needed for it.
 *
 * @param points how many data points were not wanted
 * @param reason why, in the collector's words without control characters, or an empty string
 */
record Rejection(long points, String reason) {
    private static final Rejection NONE = new Rejection(0, "");
    private static final int PARTIAL_SUCCESS = 1;
    private static final int REJECTED_DATA_POINTS = 1;
    private static final int ERROR_MESSAGE = 2;
    private static final int REASON_MAX_CHARS = 300;

    private static final int VARINT = 0;
    private static final int FIXED64 = 1;
    private static final int LENGTH_DELIMITED = 2;
    private static final int FIXED32 = 5;

    /** Whether there is nothing to say. */
    boolean isEmpty() {
        return points == 0 && reason.isEmpty();
    }

    /** What the body of a good answer says; nothing if it is of another kind. */
    static Rejection in(byte[] body) {
        try {
            ByteBuffer response = ByteBuffer.wrap(body);
            Rejection found = NONE;
            while (response.hasRemaining()) {
                long tag = varint(response);
                ByteBuffer content = content(response, tag);
                if (tag >>> 3 == PARTIAL_SUCCESS && (tag & 7) == LENGTH_DELIMITED) {
                    found = partialSuccess(content);
                }
            }
            return found;
        } catch (RuntimeException e) {
            // cut off, or JSON, or a page of some proxy: what is no such message says nothing
            return NONE;
        }
    }

    private static Rejection partialSuccess(ByteBuffer message) {
        long points = 0;
        String reason = "";
        while (message.hasRemaining()) {
            long tag = varint(message);
            ByteBuffer content = content(message, tag);
            if (tag >>> 3 == REJECTED_DATA_POINTS && (tag & 7) == VARINT) {
                points = Math.max(0, varint(content));
            } else if (tag >>> 3 == ERROR_MESSAGE && (tag & 7) == LENGTH_DELIMITED) {
                reason = StandardCharsets.UTF_8.decode(content).toString().replaceAll("\\p{Cntrl}+", " ");
            }
        }
        return new Rejection(points, reason.substring(0, Math.min(reason.length(), REASON_MAX_CHARS)));
    }

    /** The value of a field, which is behind it then. */
    private static ByteBuffer content(ByteBuffer in, long tag) {
        int start = in.position();
        int length = switch ((int) (tag & 7)) {
            case VARINT -> {
                varint(in);
                yield in.position() - start;
            }
            case FIXED64 -> Long.BYTES;
            case FIXED32 -> Integer.BYTES;
            case LENGTH_DELIMITED -> {
                int size = Math.toIntExact(varint(in));
                start = in.position();
                yield size;
            }
            default -> throw new IllegalArgumentException("unknown protobuf wire type");
        };
        in.position(start + length);
        return in.slice(start, length);
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = in.get();
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("varint is longer than ten bytes");
    }
}
