package org.rmqtt.bridge.nats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The bytes from a NATS server, made safe for the client library. The library allocates whatever size a message announces, and drops
 * the connection at a header that is not printable ASCII, although servers pass any header on. Here sizes are limited, malformed header
 * lines are left out, and the others are percent-encoded; {@link #decode} restores them.
 */
public final class SafeFrames extends InputStream {
    static final int MAX_LINE_BYTES = 64 * 1024;

    private static final int MAX_HEADER_BYTES = 1 << 20;
    private static final Pattern STATUS = Pattern.compile("NATS/1\\.0 +\\d{3}( +[!-~][ -~]*)?");

    private final InputStream in;
    private final int maxMessageBytes;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    /** A control line, with its headers, that has not been read completely. */
    private ByteBuffer head = ByteBuffer.allocate(0);

    /** The bytes of the payload and its line end that follow the head. */
    private long payloadLeft;

    /** Reads from a socket; a larger message ends the connection. */
    public SafeFrames(InputStream in, int maxMessageBytes) {
        this.in = new BufferedInputStream(in, MAX_LINE_BYTES);
        this.maxMessageBytes = maxMessageBytes;
    }

    static String decode(String text) {
        return text.indexOf('%') < 0 ? text : URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 1 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int done = 0;
        while (done < length && (done == 0 || head.hasRemaining() || in.available() > 0)) {
            int count;
            if (head.hasRemaining()) {
                count = Math.min(head.remaining(), length - done);
                head.get(target, offset + done, count);
            } else if (payloadLeft > 0) {
                count = in.read(target, offset + done, (int) Math.min(payloadLeft, length - done));
                payloadLeft -= Math.max(0, count);
            } else {
                count = nextHead() ? 0 : -1;
            }
            if (count < 0) {
                return done == 0 ? -1 : done;
            }
            done += count;
        }
        return done;
    }

    private boolean nextHead() throws IOException {
        line.reset();
        for (int next = 0; next != '\n'; line.write(next)) {
            next = in.read();
            if (next < 0) {
                return false;
            }
            if (line.size() == MAX_LINE_BYTES) {
                throw new IOException("the server sent a control line of more than " + MAX_LINE_BYTES + " bytes");
            }
        }
        String text = line.toString(ISO_8859_1);
        if (text.regionMatches(true, 0, "HMSG", 0, 4)) {
            text = withHeaders(text.trim());
        } else if (text.regionMatches(true, 0, "MSG", 0, 3)) {
            payloadLeft = lastSize(text.trim(), maxMessageBytes) + 2L;
        }
        head = ByteBuffer.wrap(text.getBytes(ISO_8859_1));
        return true;
    }

    /** {@code HMSG subject sid [reply] header-bytes total-bytes}. */
    private String withHeaders(String control) throws IOException {
        int total = lastSize(control, maxMessageBytes);
        String rest = withoutLast(control);
        int headerBytes = lastSize(rest, Math.min(total, MAX_HEADER_BYTES));
        String headers = repair(new String(in.readNBytes(headerBytes), ISO_8859_1), rest.contains(" $JS.ACK."));
        payloadLeft = total - headerBytes + 2L;
        return withoutLast(rest) + " " + headers.length() + " " + (headers.length() + total - headerBytes) + "\r\n"
                + headers;
    }

    private static int lastField(String control) {
        return Math.max(control.lastIndexOf(' '), control.lastIndexOf('\t')) + 1;
    }

    private static String withoutLast(String control) {
        return control.substring(0, lastField(control)).trim();
    }

    private static int lastSize(String control, int limit) throws IOException {
        try {
            long size = Long.parseLong(control, lastField(control), control.length(), 10);
            if (size < 0 || size > limit) {
                throw new IOException("the server announced " + size + " bytes, but the limit is " + limit);
            }
            return (int) size;
        } catch (NumberFormatException e) {
            throw new IOException("the server sent a message without a valid size", e);
        }
    }

    /** A stored message keeps no status line, or the library would take it for the server's own. */
    private static String repair(String block, boolean isStored) {
        List<String> lines = block.lines().toList();
        boolean hasStatus =
                !isStored && !lines.isEmpty() && STATUS.matcher(lines.get(0)).matches();
        StringBuilder repaired = new StringBuilder(hasStatus ? lines.get(0) : "NATS/1.0").append("\r\n");
        for (String header : lines) {
            int colon = header.indexOf(':');
            String name = header.substring(0, Math.max(0, colon)).trim();
            if (!name.isEmpty() && !name.startsWith("NATS/1.0")) {
                encode(name, '!', repaired).append(':');
                encode(header.substring(colon + 1).trim(), ' ', repaired).append("\r\n");
            }
        }
        return repaired.append("\r\n").toString();
    }

    private static StringBuilder encode(String bytes, char lowest, StringBuilder target) {
        for (int i = 0; i < bytes.length(); i++) {
            char each = bytes.charAt(i);
            if (each < lowest || each > '~' || each == '%') {
                target.append('%').append(HexFormat.of().toHexDigits((byte) each));
            } else {
                target.append(each);
            }
        }
        return target;
    }
}
