package org.rmqtt.session.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** The folder of a journal: a seam for tests that lose power. Thread-safe. */
public interface Folder extends Closeable {
    /** The names of all files. */
    List<String> names() throws IOException;

    /** Opens a file that is there. */
    StoredFile open(String name) throws IOException;

    /** Makes a file, or an empty one of one that is there. */
    StoredFile create(String name) throws IOException;

    /** Gives a file another name, at which there may be one already; then that one is gone. */
    void rename(String from, String to) throws IOException;

    /** Removes a file; one that is open can be read all the same. */
    void delete(String name) throws IOException;

    /** Returns when all names that were made, changed and removed are so on stable storage. */
    void force() throws IOException;

    /** Puts a file that is never written again into another folder too. */
    default void link(String name, Folder target) throws IOException {
        try (StoredFile file = open(name)) {
            copy(file, file.size(), name, target);
        }
    }

    /** Copies the first bytes of a file; they are on stable storage when this returns. */
    static void copy(StoredFile file, long length, String name, Folder target) throws IOException {
        ByteBuffer part = ByteBuffer.allocate(StoredFile.MAX_UNSYNCED_BYTES);
        try (StoredFile copy = target.create(name)) {
            for (long place = 0; place < length; place += part.limit()) {
                part.clear().limit((int) Math.min(part.capacity(), length - place));
                file.read(part, place);
                if (place > 0) {
                    copy.force();
                }
                copy.write(part.flip(), place);
            }
            copy.force();
        }
    }

    /** How many more bytes fit. */
    long free() throws IOException;

    /** How many bytes fit altogether. */
    long total() throws IOException;

    /** Where a file is, in words for operators. */
    String where(String name);
}
