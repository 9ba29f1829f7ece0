package org.rmqtt.core.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Base64;
import java.util.TreeMap;

/** Journals that release b10a2f72 has written. */
public final class OldJournals {
    private OldJournals() {}

    /** The records of a file in {@code journal-b10a2f72}, by number. */
    public static TreeMap<Long, byte[]> read(String name) throws IOException {
        TreeMap<Long, byte[]> records = new TreeMap<>();
        try (BufferedReader reader = new BufferedReader(new InputStreamReader(
                OldJournals.class.getResourceAsStream("/journal-b10a2f72/" + name + ".txt"), UTF_8))) {
            reader.lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" "))
                    .forEach(columns -> records.put(
                            Long.parseLong(columns[0]), Base64.getDecoder().decode(columns[2])));
        }
        return records;
    }
}
