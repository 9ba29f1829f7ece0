package org.rmqtt.cluster.raft.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import net.jpountz.lz4.LZ4Factory;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class BatchFormatTest {
    @FormatSample(file = "raft-log/batch.txt", writers = Batch.class)
    void batch(Sample sample) {
        byte[] plain = Batch.write(List.of(Batch.Part.of("one".getBytes(UTF_8)), Batch.Part.of("two".getBytes(UTF_8))));
        byte[] stamp = Batch.stamp(1000);
        sample.add("batch", plain);
        sample.add("timestamp before a batch", stamp);
        assertThat(read(ByteBuffer.allocate(stamp.length + plain.length)
                        .put(stamp)
                        .put(plain)
                        .array()))
                .containsExactly("one at 1000", "two at 1000");

        String command = "x".repeat(2000);
        byte[] large = Batch.write(List.of(Batch.Part.of(command.getBytes(UTF_8))));
        byte[] packed = Batch.pack(large);
        // The native and the Java compressor may produce different blocks.
        sample.add("header before an LZ4 block", Arrays.copyOf(packed, 5));
        assertThat(LZ4Factory.safeInstance().safeDecompressor().decompress(packed, 5, packed.length - 5, large.length))
                .isEqualTo(large);
        assertThat(read(packed)).containsExactly(command + " at 0");
    }

    private static List<String> read(byte[] entry) {
        List<String> commands = new ArrayList<>();
        Batch.read(
                ByteBuffer.wrap(entry),
                (command, millis) -> commands.add(new String(command, UTF_8) + " at " + millis));
        return commands;
    }
}
