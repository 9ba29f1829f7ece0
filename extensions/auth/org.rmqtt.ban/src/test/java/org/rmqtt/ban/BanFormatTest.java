package org.rmqtt.ban;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.access.Ban;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class BanFormatTest {
    @FormatSample(
            file = "bans/bans.txt",
            writers = {BanFile.class, BanRecord.class})
    void bans(Sample sample, @TempDir Path data) throws IOException {
        List<BanRecord> records = Stream.of(Ban.Kind.values())
                .map(kind -> new Ban(kind, kind == Ban.Kind.IPADDR ? "192.0.2.0/24" : "a \u00e4", 3000, "two words"))
                .map(ban -> new BanRecord(ban, 1000, 4000))
                .toList();
        BanFile file = new BanFile(data.resolve("bans"));
        file.write(records);
        sample.addFiles(data);
        assertThat(file.read()).isEqualTo(records);
    }
}
