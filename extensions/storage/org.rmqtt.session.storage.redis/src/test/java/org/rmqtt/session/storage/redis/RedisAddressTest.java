package org.rmqtt.session.storage.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Addresses of Redis are read as RMQTT writes them, and no password shows. */
class RedisAddressTest {
    @Test
    void readsAllParts() {
        assertThat(RedisAddress.parse("redis://127.0.0.1:6380/"))
                .isEqualTo(new RedisAddress("127.0.0.1", 6380, false, null, null, 0));
        assertThat(RedisAddress.parse("rediss://me:s%40cret+:@x@redis_1/3"))
                .isEqualTo(new RedisAddress("redis_1", 6379, true, "me", "s@cret+:@x", 3));
        assertThat(RedisAddress.parse("redis://:secret@[::1]:1"))
                .isEqualTo(new RedisAddress("::1", 1, false, null, "secret", 0));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "127.0.0.1:6379",
                "http://:secret@host",
                "redis://:secret@",
                "redis://:secret@host:0",
                "redis://:secret@host:70000",
                "redis://:secret@host/x"
            })
    void refusesWhatIsNone(String url) {
        assertThatThrownBy(() -> RedisAddress.parse(url))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("redis://user:password@host:port/database")
                .hasMessageNotContaining("secret");
    }

    @Test
    void showsNoPassword() {
        assertThat(RedisAddress.parse("redis://me:secret@host").toString()).isEqualTo("host:6379");
    }
}
