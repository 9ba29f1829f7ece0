package org.rmqtt.auth.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rmqtt.api.config.FileWatch;
import org.rmqtt.support.toml.FileText;

/** A text file that is read again when it changes. Not thread-safe; calls block. */
final class WatchedFile {
    static final int MAX_MEGABYTES = 32;

    private final Path path;
    private final FileWatch watch;

    WatchedFile(Path path) {
        this.path = path;
        watch = new FileWatch(List.of(path));
    }

    Path path() {
        return path;
    }

    boolean isDue() {
        return watch.isDue();
    }

    /** Reads the file; {@link #isDue} compares with this state. */
    String read() throws IOException {
        watch.markRead();
        return text(path).text();
    }

    /** Whether the file is as it was before the last {@link #read}. */
    boolean isUnchanged() {
        return watch.isUnchanged();
    }

    static FileText text(Path path) throws IOException {
        if (Files.size(path) > MAX_MEGABYTES << 20) {
            throw new IOException("the file is larger than " + MAX_MEGABYTES + " MB");
        }
        return FileText.of(Files.readAllBytes(path));
    }
}
