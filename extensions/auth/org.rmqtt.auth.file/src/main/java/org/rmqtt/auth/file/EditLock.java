package org.rmqtt.auth.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Makes the processes that edit a file take turns. An edit replaces the file, so the lock is on an empty file beside it. */
final class EditLock {
    /** Reads the file, and replaces it. */
    interface Edit<T> {
        T run() throws IOException;
    }

    private EditLock() {}

    /** Synchronized, because a file lock does not exclude the threads of its own process. Blocks. */
    static synchronized <T> T during(Path file, Edit<T> edit) throws IOException {
        Optional<FileChannel> lock = lock(Files.exists(file) ? file.toRealPath() : file);
        try {
            return edit.run();
        } finally {
            if (lock.isPresent()) {
                lock.get().close();
            }
        }
    }

    /** Empty if the lock file is not writable, or its file system has no locks. That must not prevent the removal of a user. */
    private static Optional<FileChannel> lock(Path file) {
        try {
            FileChannel channel = FileChannel.open(file.resolveSibling(file.getFileName() + ".lock"), CREATE, WRITE);
            try {
                channel.lock();
                return Optional.of(channel);
            } catch (IOException e) {
                channel.close();
                throw e;
            }
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
