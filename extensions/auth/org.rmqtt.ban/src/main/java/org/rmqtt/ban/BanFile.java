package org.rmqtt.ban;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.rmqtt.api.config.OwnerFile;
import org.rmqtt.support.file.UnsavedChanges;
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
            text = UnsavedChanges.read(path, CodingErrorAction.REPLACE).orElse(HEAD + "\n");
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
        if (!text.endsWith("\n")) {
            throw new IllegalArgumentException(path + ":" + lines.size()
                    + ": the ban file is truncated; restore it, or delete this line and repeat its ban");
        }
        List<BanRecord> records = new ArrayList<>();
        for (int i = 1; i < lines.size(); i++) {
            try {
                records.add(BanRecord.parse(lines.get(i)));
            } catch (IllegalArgumentException e) {
                LOG.error("Skipped invalid ban at {}:{}: {}", path, i + 1, e.getMessage());
            }
        }
        return records;
    }

    void write(Collection<BanRecord> records) throws IOException {
        String text = HEAD + "\n" + BanRecord.lines(records);
        try {
            OwnerFile.write(path, text.getBytes(UTF_8));
        } catch (IOException e) {
            UnsavedChanges.failed(path, text);
            throw e;
        }
        UnsavedChanges.saved(path);
    }

    /** Whether the last write has failed, perhaps before a restart of the plug-in. {@link #read} then returns its records. */
    boolean isBehind() {
        return UnsavedChanges.isBehind(path);
    }
}
