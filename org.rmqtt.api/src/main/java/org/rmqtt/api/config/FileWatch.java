package org.rmqtt.api.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/**
 * Tells a caller that polls when to read files again, such as a certificate and its key. A file has changed if it was written,
 * replaced, created or deleted, or if it has become readable or unreadable. Symbolic links are followed. Not thread-safe; calls block.
 */
public final class FileWatch {
    private static final String ABSENT = "";

    private final List<Path> files;
    private final Predicate<Path> isReadable;
    private List<String> read;
    private List<String> polled;

    /** Until {@link #markRead}, each file that exists counts as changed. */
    public FileWatch(List<Path> files) {
        this(files, Files::isReadable);
    }

    /** For tests, which may run as root, who can read any file. */
    FileWatch(List<Path> files, Predicate<Path> isReadable) {
        this.files = List.copyOf(files);
        this.isReadable = isReadable;
        read = Collections.nCopies(files.size(), ABSENT);
        polled = read;
    }

    /** Whether to read the files now. Many programs write in place, so a change counts when two calls in a row see the same state. */
    public boolean isDue() {
        List<String> now = stamps();
        boolean isDue = !now.equals(read) && now.equals(polled);
        polled = now;
        return isDue;
    }

    /** Records the state that the other methods compare with. Call it before reading, so that no change is missed. */
    public void markRead() {
        read = stamps();
    }

    /** Whether the files are as they were at {@link #markRead}. */
    public boolean isUnchanged() {
        return read.equals(stamps());
    }

    private List<String> stamps() {
        return files.stream().map(this::stamp).toList();
    }

    private String stamp(Path path) {
        try {
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            return file.lastModifiedTime() + " " + file.size() + " " + file.fileKey() + " " + isReadable.test(path);
        } catch (IOException e) {
            return ABSENT;
        }
    }
}
