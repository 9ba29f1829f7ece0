package org.rmqtt.session.storage.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.config.Settings;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class RedisPlaceFormatTest {
    @FormatSample(file = "journal-files/redis.txt", writers = RedisPlace.class)
    void identity(Sample sample, @TempDir Path data) throws IOException {
        String id = RedisPlace.user(data, "7").folder();
        sample.mask(UUID.fromString(id).toString(), "<uuid>");
        sample.addFiles(data);
        assertThat(RedisPlace.user(data, "7").folder()).isEqualTo(id);

        RedisPlace place =
                RedisPlace.of(new Settings("pid"), "", List.of("redis://127.0.0.1"), "sessions-{node}", 1000, "7");
        sample.add("key prefix", place.prefix());
    }
}
