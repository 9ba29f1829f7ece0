package org.rmqtt.test.support.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SampleComparisonTest {
    @TempDir
    Path directory;

    private static Sample sample(byte[] bytes) {
        Sample sample = new Sample();
        sample.add("level", bytes);
        return sample;
    }

    @Test
    void aChangedEncodingFailsAndLeavesTheNewSample() throws IOException {
        Sample asInt = sample(ByteBuffer.allocate(4).putInt(7).array());
        Sample asShort = sample(ByteBuffer.allocate(2).putShort((short) 7).array());
        Path checkedIn = Files.writeString(directory.resolve("greeting.txt"), asInt.toString());
        Path copy = directory.resolve("target/greeting.txt");

        SampleComparison.compare(asInt, checkedIn, copy);
        assertThat(copy).doesNotExist();

        assertThatThrownBy(() -> SampleComparison.compare(asShort, checkedIn, copy))
                .hasMessageContainingAll("previous release", "cp " + copy + " " + checkedIn, "higher level");
        SampleComparison.compare(asShort, copy, copy);
    }

    @Test
    void aMissingOrEmptySampleFails() {
        Path missing = directory.resolve("missing.txt");
        Path copy = directory.resolve("copy.txt");

        assertThatThrownBy(() -> SampleComparison.compare(sample(new byte[1]), missing, copy))
                .hasMessageContaining("missing.txt");
        assertThatThrownBy(() -> SampleComparison.compare(new Sample(), missing, copy))
                .hasMessageContaining("added nothing");
    }

    @Test
    void everyByteChangesTheRendering() {
        Set<String> renderings = new HashSet<>();
        for (int value = 0; value < 256; value++) {
            assertThat(renderings.add(sample(new byte[] {'a', (byte) value}).toString()))
                    .isTrue();
        }
        assertThat(renderings.add(sample(new byte[] {'a'}).toString())).isTrue();
        for (int position = 0; position < 100; position++) {
            byte[] bytes = new byte[100];
            bytes[position] = 1;
            assertThat(renderings.add(sample(bytes).toString())).isTrue();
        }
    }
}
