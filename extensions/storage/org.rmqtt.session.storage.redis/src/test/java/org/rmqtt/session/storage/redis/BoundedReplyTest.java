package org.rmqtt.session.storage.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.exceptions.JedisMovedDataException;
import redis.clients.jedis.util.RedisInputStream;

class BoundedReplyTest {
    private static Object read(String reply) {
        return BoundedReply.read(new RedisInputStream(new ByteArrayInputStream(reply.getBytes(ISO_8859_1))), 1000);
    }

    @Test
    void readsNestedRepliesAndErrors() {
        assertThat(((List<?>) read("*4\r\n:-7\r\n$4\r\na\r\nb\r\n$-1\r\n*0\r\n")).toArray())
                .containsExactly(-7L, "a\r\nb".getBytes(UTF_8), null, List.of());
        assertThatThrownBy(() -> read("-MOVED 1 127.0.0.1:7000\r\n")).isInstanceOf(JedisMovedDataException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"$2000000000\r\n", "*999999999\r\n", "*2\r\n*20\r\n*20\r\n"})
    void rejectsAnnouncedSizesBeforeAllocating(String reply) {
        assertThatThrownBy(() -> read(reply)).hasMessageContaining("larger than the limit");
    }

    @Test
    void namesOtherProtocols() {
        assertThatThrownBy(() -> read("\u0015\u0003\u0003")).hasMessageContaining("the server seems to expect TLS");
        assertThatThrownBy(() -> read("HTTP/1.1 400 Bad Request\r\n"))
                .hasMessageContaining("not in the Redis protocol");
        assertThatThrownBy(() -> read("+" + "x".repeat(100_000))).hasMessageContaining("not in the Redis protocol");
    }
}
