package org.rmqtt.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.rmqtt.api.link.LinkIds;

/**
 * The format of the control connection. A payload is UTF-8: its sequence number, from 0, and then items, with U+0000 before each. An item is
 * one character for its kind, and a text. A reader ignores unknown kinds. An instance writes the payloads of one connection, and is not
 * thread-safe.
 */
final class Announcement {

    static final String TOPIC = LinkIds.PREFIX + "interest";

    /** The accepting side sends something at least this often. */
    static final long HEARTBEAT_SECONDS = 15;

    /** The most payloads that wait for a control connection. One more leaves a gap, and the other side reconnects. */
    static final int MAX_QUEUED = 4096;

    /** A filter of the grant's {@code out}. It precedes the first commit. */
    static final char OFFERED = 'o';

    /** A subscription that the link's session has. It precedes the first commit. */
    static final char SUBSCRIBED = 's';

    /** The accepting side's {@link Features}. It precedes the first commit. */
    static final char FEATURES = 'f';

    static final char ADDED = '+';
    static final char REMOVED = '-';

    /** The log index that the next commit reflects. The dialing side can ask for one, with a message on {@link #TOPIC}. */
    static final char INDEX = 'i';

    /** The filters that were added and not removed are the interest now. */
    static final char COMMIT = '.';

    /** How many subscriptions the link's session has. It is the heartbeat. */
    static final char COUNT = 'n';

    /** Why the link ends. */
    static final char ERROR = '!';

    private static final int PAYLOAD_CHARS = 8 << 10;

    private final Consumer<byte[]> sender;
    private final StringBuilder items = new StringBuilder();
    private long sequence;

    Announcement(Consumer<byte[]> sender) {
        this.sender = sender;
    }

    void add(char kind, Collection<String> texts) {
        for (String text : texts) {
            items.append('\0').append(kind).append(text);
            if (items.length() >= PAYLOAD_CHARS) {
                flush();
            }
        }
    }

    /** Sends the items that were added. */
    void flush() {
        sender.accept((sequence++ + items.toString()).getBytes(UTF_8));
        items.setLength(0);
    }

    /** The items of a payload that must have a sequence number. None is empty. */
    static List<String> read(byte[] payload, long sequence) throws IOException {
        List<String> parts = new ArrayList<>(Arrays.asList(new String(payload, UTF_8).split("\0", -1)));
        if (!parts.remove(0).equals(Long.toString(sequence)) || parts.contains("")) {
            throw new IOException("an announcement of the server is missing or malformed");
        }
        return parts;
    }
}
