package org.rmqtt.core.session;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.core.session.DropHistory.Row;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class DropRecordFormatTest {
    private static final List<Row> ROWS = List.of(
            new Row("pump, 7", DropCause.REFUSED, new DropTally(3, "orders/1", 1_800_000_000_000L, "queue \"a\"")),
            new Row("valve\n", DropCause.SESSION_EVICTED, new DropTally(0, null, 1_800_000_000_001L)));

    @FormatSample(file = "files-that-earlier-releases-ignore/drop-records.txt", writers = DropRecordFile.class)
    void records(Sample sample, @TempDir Path data) throws IOException {
        DropRecordFile file = new DropRecordFile(data);
        assertThat(file.read()).isEmpty();
        file.write(ROWS);
        sample.addFiles(data);
        assertThat(file.read()).isEqualTo(ROWS);
    }

    @Test
    void unreadableLinesAreSkipped(@TempDir Path data) throws IOException {
        DropRecordFile file = new DropRecordFile(data);
        file.write(ROWS);
        Files.writeString(data.resolve("drop-records"), "UNKNOWN,1,2,c,,\nREFUSED,1,2,%x,,\nREFUSED,1", APPEND);
        assertThat(file.read()).isEqualTo(ROWS);
    }
}
