package org.rmqtt.session.storage.tool;

import com.google.gson.JsonObject;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import org.rmqtt.session.storage.disk.JournalFiller;
import org.rmqtt.session.storage.disk.OfflineJournal;

/**
 * A journal as lines of JSON and back. The first line names the format, the last one says that nothing is missing:
 *
 * <pre>
 * {"format":"rmqtt-store","version":1}
 * {"number":7,"client":{"client_id":"sensor",...}}
 * {"end":true,"last":12}
 * </pre>
 */
final class Transfer {
    private static final String FORMAT = "format";
    private static final String NAME = "rmqtt-store";
    private static final String VERSION = "version";
    private static final int OURS = 1;
    private static final String END = "end";
    private static final String LAST = "last";

    private Transfer() {}

    /** Writes all records; gives how many. */
    static long write(OfflineJournal journal, OutputStream target) throws IOException {
        Writer out = new BufferedWriter(new OutputStreamWriter(target, StandardCharsets.UTF_8));
        JsonObject first = new JsonObject();
        first.addProperty(FORMAT, NAME);
        first.addProperty(VERSION, OURS);
        write(out, first);
        long[] count = new long[1];
        try {
            journal.visit((number, record) -> {
                try {
                    write(out, RecordJson.toJson(number, record));
                    count[0]++;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        JsonObject end = new JsonObject();
        end.addProperty(END, true);
        end.addProperty(LAST, journal.last());
        write(out, end);
        out.flush();
        return count[0];
    }

    private static void write(Writer out, JsonObject line) throws IOException {
        out.write(Lines.text(line));
        out.write('\n');
    }

    /**
     * Reads what {@link #write} has written; gives the number of records.
     *
     * @throws IOException if there is anything that this release does not know; the message has the place and the cause
     */
    static long read(InputStream source, String file, JournalFiller target) throws IOException {
        try (Lines lines = new Lines(source, file)) {
            begin(lines);
            long count = 0;
            for (JsonObject line = lines.next(); line != null; line = lines.next()) {
                try {
                    if (line.has(END)) {
                        long last = RecordJson.number(line.get(LAST), 0, Long.MAX_VALUE, LAST);
                        if (lines.next() != null) {
                            throw new IllegalArgumentException("unexpected data after the end marker");
                        }
                        target.finish(last);
                        return count;
                    }
                    add(line, target);
                    count++;
                } catch (IllegalArgumentException e) {
                    throw new IOException(lines.where() + e.getMessage(), e);
                }
            }
            throw new IOException(lines.where() + "the file is truncated: the end marker is missing");
        }
    }

    private static void begin(Lines lines) throws IOException {
        JsonObject first = lines.next();
        if (first == null || !first.has(FORMAT) || !first.get(FORMAT).toString().equals('"' + NAME + '"')) {
            throw new IOException(lines.where() + "not an export of rmqttd store: the format header is missing");
        }
        try {
            long version = RecordJson.number(first.get(VERSION), 1, Integer.MAX_VALUE, VERSION);
            if (version != OURS) {
                throw new IllegalArgumentException(
                        "the export has version " + version + ", but this release reads " + OURS);
            }
        } catch (IllegalArgumentException e) {
            throw new IOException(lines.where() + e.getMessage(), e);
        }
    }

    private static void add(JsonObject line, JournalFiller target) throws IOException {
        long number = RecordJson.number(line.get(RecordJson.NUMBER), 1, Long.MAX_VALUE, RecordJson.NUMBER);
        target.add(number, RecordJson.toRecord(line));
    }
}
