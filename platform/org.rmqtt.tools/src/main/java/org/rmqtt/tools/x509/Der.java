package org.rmqtt.tools.x509;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/** The part of DER (X.690) that certificates, CRLs and signing requests need. Each byte array is one encoded value. */
final class Der {
    private static final int CONTEXT = 0x80;
    private static final int CONSTRUCTED = 0x20;
    private static final int LONG_LENGTH = 0x80;
    private static final int MAX_LENGTH_BYTES = 3;
    private static final Instant END_OF_UTC_TIME = Instant.parse("2050-01-01T00:00:00Z");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private Der() {}

    static byte[] booleanTrue() {
        return value(0x01, new byte[] {-1});
    }

    static byte[] integer(BigInteger number) {
        return value(0x02, number.toByteArray());
    }

    static byte[] bits(int unusedBits, byte[] bytes) {
        return value(0x03, new byte[] {(byte) unusedBits}, bytes);
    }

    static byte[] octets(byte[] bytes) {
        return value(0x04, bytes);
    }

    static byte[] nullValue() {
        return value(0x05);
    }

    static byte[] oid(String dotted) {
        int[] arcs =
                Stream.of(dotted.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
        arcs[1] += arcs[0] * 40;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = 1; i < arcs.length; i++) {
            for (int shift = 28; shift > 0; shift -= 7) {
                if (arcs[i] >> shift != 0) {
                    out.write((arcs[i] >> shift) | 0x80);
                }
            }
            out.write(arcs[i] & 0x7F);
        }
        return value(0x06, out.toByteArray());
    }

    /** UTCTime through 2049, and GeneralizedTime afterwards (RFC 5280, 4.1.2.5). */
    static byte[] time(Instant time) {
        String text = TIME.format(time);
        return time.isBefore(END_OF_UTC_TIME)
                ? value(0x17, text.substring(2).getBytes(US_ASCII))
                : value(0x18, text.getBytes(US_ASCII));
    }

    static byte[] sequence(byte[]... parts) {
        return value(0x30, parts);
    }

    static byte[] sequence(List<byte[]> parts) {
        return sequence(parts.toArray(byte[][]::new));
    }

    static byte[] explicit(int number, byte[] value) {
        return value(CONTEXT | CONSTRUCTED | number, value);
    }

    static byte[] implicit(int number, byte[] content) {
        return value(CONTEXT | number, content);
    }

    private static byte[] value(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length < LONG_LENGTH) {
            out.write(length);
        } else {
            int count = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            out.write(LONG_LENGTH | count);
            for (int i = count - 1; i >= 0; i--) {
                out.write(length >> (i * Byte.SIZE));
            }
        }
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    /** A value without its tag and length. This and {@link #parts} throw an {@link IndexOutOfBoundsException} if it is malformed. */
    static byte[] content(byte[] value) {
        ByteBuffer content = contentAt(value, 0);
        return Arrays.copyOfRange(value, content.position(), content.limit());
    }

    /** The members of a sequence. */
    static List<byte[]> parts(byte[] value) {
        byte[] content = content(value);
        List<byte[]> parts = new ArrayList<>();
        int start = 0;
        while (start < content.length) {
            int end = contentAt(content, start).limit();
            parts.add(Arrays.copyOfRange(content, start, end));
            start = end;
        }
        return parts;
    }

    private static ByteBuffer contentAt(byte[] bytes, int offset) {
        int start = offset + 2;
        int length = Byte.toUnsignedInt(bytes[offset + 1]);
        if (length >= LONG_LENGTH) {
            int count = Objects.checkIndex(length - LONG_LENGTH, MAX_LENGTH_BYTES + 1);
            length = new BigInteger(1, bytes, start, count).intValue();
            start += count;
        }
        return ByteBuffer.wrap(bytes, start, length);
    }
}
