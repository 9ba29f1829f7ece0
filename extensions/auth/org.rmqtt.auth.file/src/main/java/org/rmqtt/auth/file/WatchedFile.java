package org.rmqtt.auth.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.rmqtt.support.toml.FileText;

/** A file that is read again when it changes. Not thread-safe; calls block. */
final class WatchedFile {
    private static final int MAX_MEGABYTES = 32;

    private final Path path;
    private String read = "";
    private String seen = "";

    WatchedFile(Path path) {
        this.path = path;
    }

    Path path() {
        return path;
    }

    /** {@code htpasswd} and editors write in place: a change counts when two calls in a row see the same. */
    boolean isDue() {
        String now = stamp();
        boolean isDue = !now.equals(read) && now.equals(seen);
        seen = now;
        return isDue;
    }

    /** Reads the file; {@link #isDue} compares with this state. */
    String read() throws IOException {
        read = stamp();
        return text(path).text();
    }

    /** Whether the file is as it was before the last {@link #read}. */
    boolean isUnchanged() {
        return read.equals(stamp());
    }

    static FileText text(Path path) throws IOException {
        if (Files.size(path) > MAX_MEGABYTES << 20) {
            throw new IOException("the file is larger than " + MAX_MEGABYTES + " MB");
        }
        return FileText.of(Files.readAllBytes(path));
    }

    /** Differs when the file has changed; empty if it cannot be inspected. */
    private String stamp() {
        try {
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            return file.lastModifiedTime() + " " + file.size() + " " + file.fileKey() + " " + Files.isReadable(path);
        } catch (IOException e) {
            return "";
        }
    }
}
