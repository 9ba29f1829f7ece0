package org.rmqtt.api.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes files with secrets. */
public final class OwnerFile {
    private OwnerFile() {}

    /**
     * Writes a file that nobody but its owner can read, from its first moment on where the file system knows owners. It is
     * whole or as before. Not for two threads and the same file.
     *
     * @throws IOException if it cannot be written
     */
    public static void write(Path file, byte[] content) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (!Files.isDirectory(directory)) {
            Directories.createDurably(directory);
        }
        WholeFile.write(file, content, true);
    }
}
