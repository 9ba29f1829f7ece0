package org.rmqtt.link;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.rmqtt.api.link.LinkIds;

/**
 * The opaque frames of one control connection, at one side. A frame is a message on {@link #TOPIC}, whose payload is a sequence number of
 * four bytes, from 0 in each direction, and the content. Each direction is confined to one thread at a time.
 */
public final class Frames {

    /** Only a side with {@link Feature#RETAINED} gets such messages. */
    public static final String TOPIC = LinkIds.PREFIX + "frame";

    private int sent;
    private int received;

    /** The payload of the next outgoing frame. */
    public byte[] write(byte[] content) {
        return ByteBuffer.allocate(Integer.BYTES + content.length)
                .putInt(sent++)
                .put(content)
                .array();
    }

    /**
     * The content of the next incoming frame.
     *
     * @throws IOException if an earlier one was lost
     */
    public byte[] read(byte[] payload) throws IOException {
        if (payload.length < Integer.BYTES || ByteBuffer.wrap(payload).getInt() != received++) {
            throw new IOException("a frame of the control connection is missing or malformed");
        }
        return Arrays.copyOfRange(payload, Integer.BYTES, payload.length);
    }
}
