package org.rmqtt.link.retained;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.rmqtt.api.link.LinkIds;

/**
 * The wire format of the comparison. A frame is a letter for its type, and big-endian fields. A string or bit set has a length of two
 * bytes, and a list a count of four. A reader ignores unknown types, and bytes after the fields that it knows.
 */
public sealed interface Frame {
    /** Their topic. The dialing side sends all but pings on the data connection, and the accepting side all on the control connection. */
    String TOPIC = LinkIds.PREFIX + "retained";

    /** The size at which lists are split. */
    int TARGET_BYTES = 8 << 10;

    /**
     * Asks for the copies that the other side has of this side's topics.
     *
     * @param filters which ones; empty for all
     * @param twoWay the filters within which deletions count as well
     * @param buckets into how many they are hashed: a power of two
     * @param listed the buckets whose {@link Entries} are wanted; empty for the {@link Summary}
     */
    record Query(int id, List<String> filters, List<String> twoWay, int buckets, BitSet listed) implements Frame {}

    /** The number of copies, or -1 if the side cannot tell now, and the digest of each bucket. */
    record Summary(int id, int count, List<Long> digests) implements Frame {}

    /** Some topics with their hashes. */
    record Entries(int id, boolean isLast, Map<String, Long> hashes) implements Frame {}

    /** Copies have changed by themselves, so the other side should compare again. */
    record Changed() implements Frame {}

    /** The node with the data connection reads the ids of writes. During a rolling update, it may be older than the one that has greeted. */
    record Causality() implements Frame {}

    /** Asks the accepting side for its time, with one of the dialing side's monotonic clock. */
    record Ping(long nanos) implements Frame {}

    /** The answer, with the last level of the control connection's client id. */
    record Pong(long nanos, long millis, String control) implements Frame {}

    /** The bytes of this frame. */
    default byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            write(this, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void write(Frame frame, DataOutputStream out) throws IOException {
        switch (frame) {
            case Query query -> {
                out.writeByte('Q');
                out.writeInt(query.id);
                write(query.filters, out);
                write(query.twoWay, out);
                out.writeInt(query.buckets);
                write(query.listed.toByteArray(), out);
            }
            case Summary summary -> {
                out.writeByte('S');
                out.writeInt(summary.id);
                out.writeInt(summary.count);
                out.writeInt(summary.digests.size());
                for (long digest : summary.digests) {
                    out.writeLong(digest);
                }
            }
            case Entries entries -> {
                out.writeByte('E');
                out.writeInt(entries.id);
                out.writeBoolean(entries.isLast);
                out.writeInt(entries.hashes.size());
                for (Map.Entry<String, Long> each : entries.hashes.entrySet()) {
                    write(each.getKey().getBytes(UTF_8), out);
                    out.writeLong(each.getValue());
                }
            }
            case Ping ping -> {
                out.writeByte('T');
                out.writeLong(ping.nanos);
            }
            case Pong pong -> {
                out.writeByte('U');
                out.writeLong(pong.nanos);
                out.writeLong(pong.millis);
                write(pong.control.getBytes(UTF_8), out);
            }
            case Changed _ -> out.writeByte('C');
            case Causality _ -> out.writeByte('K');
        }
    }

    private static void write(List<String> strings, DataOutputStream out) throws IOException {
        out.writeInt(strings.size());
        for (String each : strings) {
            write(each.getBytes(UTF_8), out);
        }
    }

    private static void write(byte[] bytes, DataOutputStream out) throws IOException {
        out.writeShort(bytes.length);
        out.write(bytes);
    }

    /** Whether some bytes are those of a {@link Pong}, whose time of arrival matters. */
    static boolean isPong(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == 'U';
    }

    /** Whether some bytes are those of a {@link Causality}. */
    static boolean isCausality(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == 'K';
    }

    /** Empty if the type is unknown, or the frame malformed. */
    static Optional<Frame> decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            return switch (in.get()) {
                case 'Q' -> readQuery(in);
                case 'S' -> Optional.of(readSummary(in));
                case 'E' -> Optional.of(readEntries(in));
                case 'C' -> Optional.of(new Changed());
                case 'K' -> Optional.of(new Causality());
                case 'T' -> Optional.of(new Ping(in.getLong()));
                case 'U' -> Optional.of(new Pong(in.getLong(), in.getLong(), readString(in)));
                default -> Optional.empty();
            };
        } catch (BufferUnderflowException e) {
            return Optional.empty();
        }
    }

    private static Optional<Frame> readQuery(ByteBuffer in) {
        Query query =
                new Query(in.getInt(), readStrings(in), readStrings(in), in.getInt(), BitSet.valueOf(readBytes(in)));
        return query.buckets > 0 && query.buckets <= Digests.MAX_BUCKETS && Integer.bitCount(query.buckets) == 1
                ? Optional.of(query)
                : Optional.empty();
    }

    private static Frame readSummary(ByteBuffer in) {
        int id = in.getInt();
        int count = in.getInt();
        List<Long> digests = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            digests.add(in.getLong());
        }
        return new Summary(id, count, digests);
    }

    private static Frame readEntries(ByteBuffer in) {
        int id = in.getInt();
        boolean isLast = in.get() != 0;
        Map<String, Long> hashes = new LinkedHashMap<>();
        for (int left = in.getInt(); left > 0; left--) {
            hashes.put(readString(in), in.getLong());
        }
        return new Entries(id, isLast, hashes);
    }

    private static List<String> readStrings(ByteBuffer in) {
        List<String> strings = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            strings.add(readString(in));
        }
        return strings;
    }

    private static String readString(ByteBuffer in) {
        return new String(readBytes(in), UTF_8);
    }

    private static byte[] readBytes(ByteBuffer in) {
        byte[] bytes = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(bytes);
        return bytes;
    }
}
