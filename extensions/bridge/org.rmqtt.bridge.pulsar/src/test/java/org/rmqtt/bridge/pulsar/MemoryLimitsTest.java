package org.rmqtt.bridge.pulsar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.pulsar.client.api.CompressionType;
import org.apache.pulsar.common.compression.CompressionCodecProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MemoryLimitsTest {
    @Test
    void theBurstBufferIsBoundedInCountAndBytes() throws InterruptedException {
        BurstBuffer<String> buffer = new BurstBuffer<>(2, 10);
        assertThat(List.of(buffer.offer("a", 8), buffer.offer("b", 3), buffer.offer("c", 1), buffer.offer("d", 0)))
                .containsExactly(true, false, true, false);
        assertThat(buffer.poll(0)).isEqualTo("a");
        assertThat(buffer.offer("e", 9)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"LZ4", "ZLIB", "ZSTD", "SNAPPY"})
    void nothingIsAllocatedForAnAnnouncedSizeOverTheLimit(CompressionType type) {
        assertThatThrownBy(
                        () -> CompressionCodecProvider.getCompressionCodec(type).decode(null, Integer.MAX_VALUE))
                .hasMessageContaining("expands to");
    }
}
