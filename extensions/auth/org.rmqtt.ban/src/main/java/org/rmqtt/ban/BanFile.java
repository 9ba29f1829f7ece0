package org.rmqtt.ban;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.rmqtt.api.config.OwnerFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The bans of a node on its disk: a line that names the format, and one for each record. Calls block. */
record BanFile(Path path) {
    private static final Logger LOG = LoggerFactory.getLogger(BanFile.class);
    private static final String HEAD = "rmqtt bans 1";

    /** What it has; an {@link IllegalArgumentException} says why it cannot be read. */
    List<BanRecord> read() {
        String text;
        try {
            text = new String(Files.readAllBytes(path), UTF_8);
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw new IllegalArgumentException("failed to read " + path + ": " + e, e);
        }
        List<String> lines = text.lines().toList();
        if (lines.isEmpty()) {
            throw new IllegalArgumentException(path
                    + ": the ban file is empty, so its bans are lost; restore it, or delete it to start without bans");
        }
        if (!lines.get(0).equals(HEAD)) {
            throw new IllegalArgumentException(
                    path + ":1: the ban file is corrupt or from a newer release; delete it to start without bans");
        }
        List<BanRecord> records = new ArrayList<>();
        for (int i = 1; i < lines.size(); i++) {
            try {
                records.add(BanRecord.parse(lines.get(i)));
            } catch (IllegalArgumentException e) {
                if (i == lines.size() - 1 && !text.endsWith("\n")) {
                    throw new IllegalArgumentException(
                            path + ":" + (i + 1) + ": the ban file is truncated; restore it, or delete that line", e);
                }
                LOG.error("Skipped invalid ban at {}:{}: {}", path, i + 1, e.getMessage());
            }
        }
        return records;
    }

    void write(Collection<BanRecord> records) throws IOException {
        OwnerFile.write(path, (HEAD + "\n" + BanRecord.lines(records)).getBytes(UTF_8));
    }
}
