package org.rmqtt.core.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.OwnerFile;
import org.rmqtt.core.session.DropHistory.Row;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code drop-records} in the data directory. Each line has a cause, a count, a time, a client id, a topic and a key, separated by
 * commas. The last three are URL-encoded.
 */
final class DropRecordFile {
    private static final Logger LOG = LoggerFactory.getLogger(DropRecordFile.class);
    private static final int FIELDS = 6;

    /** More than a full {@link DropHistory} needs. */
    private static final int MAX_BYTES = 16 << 20;

    private final Path file;

    DropRecordFile(Path dataDir) {
        this.file = dataDir.resolve("drop-records");
    }

    /** The records that can be read. A later release may add causes and fields. */
    List<Row> read() {
        List<String> lines;
        try (InputStream in = Files.newInputStream(file)) {
            lines = new String(in.readNBytes(MAX_BYTES), ISO_8859_1).lines().toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            LOG.warn("Failed to read {} ({}); earlier drops are only in the log", file, e.toString());
            return List.of();
        }
        List<Row> rows = new ArrayList<>();
        for (String line : lines) {
            Row row = parse(line.split(",", -1));
            if (row != null) {
                rows.add(row);
            }
        }
        if (rows.size() < lines.size()) {
            LOG.warn("Skipped {} unreadable drop records in {}", lines.size() - rows.size(), file);
        }
        return List.copyOf(rows);
    }

    private static @Nullable Row parse(String[] fields) {
        if (fields.length < FIELDS) {
            return null;
        }
        try {
            DropTally tally = new DropTally(
                    Long.parseLong(fields[1]), decode(fields[4]), Long.parseLong(fields[2]), decode(fields[5]));
            return new Row(URLDecoder.decode(fields[3], UTF_8), DropCause.valueOf(fields[0]), tally);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static @Nullable String decode(String field) {
        return field.isEmpty() ? null : URLDecoder.decode(field, UTF_8);
    }

    /** Replaces the file atomically. */
    void write(List<Row> rows) throws IOException {
        OwnerFile.write(
                file,
                rows.stream()
                        .map(DropRecordFile::format)
                        .collect(Collectors.joining())
                        .getBytes(UTF_8));
    }

    private static String format(Row row) {
        DropTally tally = row.tally();
        return row.cause().name() + "," + tally.count() + "," + tally.lastMillis() + "," + encode(row.clientId()) + ","
                + encode(tally.lastTopic()) + "," + encode(tally.lastKey()) + "\n";
    }

    private static String encode(@Nullable String text) {
        return text == null ? "" : URLEncoder.encode(text, UTF_8);
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
