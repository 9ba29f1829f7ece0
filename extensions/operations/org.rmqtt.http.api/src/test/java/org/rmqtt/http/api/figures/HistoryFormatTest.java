package org.rmqtt.http.api.figures;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.format.FormatSample;

class HistoryFormatTest {
    @FormatSample(file = "metrics-history/history.txt", writers = HistoryFile.class)
    void history(org.rmqtt.test.support.format.Sample sample, @TempDir Path data) throws IOException {
        Sample.Names names = new Sample.Names(List.of("connections"), List.of("received", "sent"));
        List<Sample> rows = List.of(
                new Sample(1000, names, new long[] {5, 0, 7}),
                new Sample(2000, names, new long[] {3, 10, 7}),
                new Sample(3000, new Sample.Names(List.of("sessions"), List.of()), new long[] {4}));
        HistoryFile file = new HistoryFile(data.resolve("history"));
        rows.forEach(file::append);
        sample.addFiles(data);
        List<Sample> read = new ArrayList<>();
        file.read(read::add);
        assertThat(read).usingRecursiveComparison().isEqualTo(rows);

        file.cut(2000);
        sample.addFiles(data);
    }
}
