package org.rmqtt.ban;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collection;
import java.util.stream.Collectors;
import org.rmqtt.api.access.Ban;

/**
 * The last word on one value. A ban that was lifted or shortened is remembered, or a node that has missed that would bring it back.
 *
 * @param ban one that has ended if it was lifted
 * @param stamp orders the records of a value: a time for a ban, and always above the one that it replaces
 * @param keepMillis until when it is remembered
 */
record BanRecord(Ban ban, long stamp, long keepMillis) {
    private static final int BYTES_OF_ONE = 320;

    /** Reads a {@linkplain #line line}; an {@link IllegalArgumentException} if it is none. */
    static BanRecord parse(String line) {
        String[] parts = line.split(" ", -1);
        if (parts.length != 6) {
            throw new IllegalArgumentException("expected six fields");
        }
        return new BanRecord(
                new Ban(
                        Ban.Kind.of(parts[0]),
                        URLDecoder.decode(parts[1], UTF_8),
                        Long.parseLong(parts[3]),
                        URLDecoder.decode(parts[2], UTF_8)),
                Long.parseLong(parts[4]),
                Long.parseLong(parts[5]));
    }

    /** As the file and other nodes get it. */
    String line() {
        return ban.kind().word() + " " + URLEncoder.encode(ban.value(), UTF_8) + " "
                + URLEncoder.encode(ban.reason(), UTF_8) + " " + ban.untilMillis() + " " + stamp + " " + keepMillis;
    }

    static String lines(Collection<BanRecord> records) {
        return records.stream().map(each -> each.line() + "\n").collect(Collectors.joining());
    }

    /** All nodes choose the same of two. */
    boolean isAfter(BanRecord other) {
        return stamp == other.stamp ? line().compareTo(other.line()) > 0 : stamp > other.stamp;
    }

    /** What it counts as: more than it takes in memory and in the file. */
    int bytes() {
        return BYTES_OF_ONE + 2 * line().length();
    }
}
