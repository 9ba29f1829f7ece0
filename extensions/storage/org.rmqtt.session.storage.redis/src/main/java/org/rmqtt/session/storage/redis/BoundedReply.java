package org.rmqtt.session.storage.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.PushConsumerChainImpl;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.util.RedisInputStream;

/**
 * Reads one RESP2 reply within a size limit. Jedis allocates whatever length the server announces, so the wrong server, or a damaged
 * reply, could exhaust the heap.
 */
final class BoundedReply {
    private static final int MAX_LINE_BYTES = 64 * 1024;
    private static final int MAX_DEPTH = 4;
    private static final byte TLS_ALERT = 0x15;
    private static final Pattern BULK = Pattern.compile("\\$\\d{1,18}");
    private static final Pattern ARRAY = Pattern.compile("\\*\\d{1,9}");
    private static final Pattern SIMPLE = Pattern.compile("(?s)[-+:].*|[$*]-1");

    /** The heap that one element takes besides its bytes. */
    private static final int ELEMENT_BYTES = 32;

    private final InputStream in;
    private final long maxBytes;
    private long usedBytes;

    private BoundedReply(InputStream in, long maxBytes) {
        this.in = in;
        this.maxBytes = maxBytes;
    }

    /** Reads a reply as {@link Protocol#read} does. */
    static Object read(RedisInputStream in, long maxBytes) {
        return new BoundedReply(in, maxBytes).element(0);
    }

    private Object element(int depth) {
        try {
            String line = line();
            if (BULK.matcher(line).matches()) {
                byte[] bytes = new byte[reserve(Long.parseLong(line.substring(1)), 1)];
                if (in.readNBytes(bytes, 0, bytes.length) < bytes.length || !line().isEmpty()) {
                    throw new IOException("the reply is truncated");
                }
                return bytes;
            }
            if (ARRAY.matcher(line).matches() && depth < MAX_DEPTH) {
                List<Object> elements = new ArrayList<>();
                for (int left = reserve(Long.parseLong(line.substring(1)), ELEMENT_BYTES); left > 0; left--) {
                    elements.add(element(depth + 1));
                }
                return elements;
            }
            if (!SIMPLE.matcher(line).matches()) {
                throw new IOException("the reply is not in the Redis protocol");
            }
            reserve(line.length(), 1);
            byte[] whole = (line + "\r\n").getBytes(ISO_8859_1);
            return Protocol.read(
                    new RedisInputStream(new ByteArrayInputStream(whole), whole.length), PushConsumerChainImpl.of());
        } catch (IOException e) {
            throw new JedisConnectionException(e);
        }
    }

    private int reserve(long count, int bytesEach) throws IOException {
        usedBytes += count * bytesEach;
        if (usedBytes > Math.min(maxBytes, Integer.MAX_VALUE)) {
            throw new IOException("the reply is larger than the limit of " + maxBytes + " bytes");
        }
        return (int) count;
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        byte[] next = new byte[1];
        while (in.readNBytes(next, 0, 1) == 1 && line.length() < MAX_LINE_BYTES) {
            if (line.isEmpty() && next[0] == TLS_ALERT) {
                throw new IOException("the server seems to expect TLS; use rediss://");
            }
            if (next[0] == '\n') {
                return line.substring(0, Math.max(0, line.length() - 1));
            }
            line.append((char) (next[0] & 0xFF));
        }
        throw new IOException("the reply is not in the Redis protocol");
    }
}
