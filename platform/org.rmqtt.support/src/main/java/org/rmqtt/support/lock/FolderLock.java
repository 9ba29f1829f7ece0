package org.rmqtt.support.lock;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps a folder for one process: a file in it that is locked and has the number of the process. The system takes the lock away when
 * the process ends, however it does.
 */
public final class FolderLock implements Closeable {
    /** How long a process waits for one that is about to end. */
    public static final long PATIENCE_MILLIS = 5000;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int MOST_DIGITS = 20;

    /**
     * The files that this process has locked. They must not even be opened once more: the system takes a lock away as soon as the
     * process closes the file, whichever channel that was.
     */
    private static final Set<Path> HERE = new HashSet<>();

    /** Another process has the folder. */
    public static final class InUseException extends IOException {
        private static final long serialVersionUID = 1;

        private final String holder;

        private InUseException(Path folder, String holder) {
            super("the directory " + folder + " is in use by " + holder);
            this.holder = holder;
        }

        /** Who has it, in words. */
        public String holder() {
            return holder;
        }
    }

    private final Path file;
    private final FileChannel channel;

    /** Tells this file from another one that has its name by now. */
    private final Object key;

    private FolderLock(Path file, FileChannel channel) throws IOException {
        this.file = file;
        this.channel = channel;
        key = keyOf(file);
    }

    /**
     * Takes a folder, which must be there. Waits for a process that has it, which may be about to end.
     *
     * @param name of the file
     * @throws InUseException if another process has the folder; the message says which one
     */
    public static FolderLock take(Path folder, String name, long patienceMillis) throws IOException {
        Path file = folder.toRealPath().resolve(name);
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(patienceMillis);
        while (true) {
            FolderLock lock = tryTake(file);
            if (lock != null) {
                return lock;
            }
            if (System.nanoTime() - end >= 0 || Thread.currentThread().isInterrupted()) {
                throw new InUseException(folder, holder(file));
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private static FolderLock tryTake(Path file) throws IOException {
        synchronized (HERE) {
            if (HERE.contains(file)) {
                return null;
            }
            FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            try {
                FileLock taken = channel.tryLock();
                if (taken != null) {
                    writePid(channel);
                    FolderLock lock = new FolderLock(file, channel);
                    HERE.add(file);
                    return lock;
                }
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
            channel.close();
            return null;
        }
    }

    private static void writePid(FileChannel channel) throws IOException {
        channel.truncate(0);
        try {
            channel.write(
                    StandardCharsets.US_ASCII.encode(ProcessHandle.current().pid() + "\n"));
        } catch (IOException diskFull) {
            // the pid only improves a message, and a full disk must not prevent a backup
        }
    }

    private static String holder(Path file) {
        synchronized (HERE) {
            if (HERE.contains(file)) {
                return "this process";
            }
            ByteBuffer text = ByteBuffer.allocate(MOST_DIGITS);
            try (FileChannel other = FileChannel.open(file, StandardOpenOption.READ)) {
                other.read(text);
            } catch (IOException e) {
                return "another process";
            }
            String number =
                    StandardCharsets.US_ASCII.decode(text.flip()).toString().strip();
            return number.isEmpty() ? "another process" : "process " + number;
        }
    }

    private static Object keyOf(Path file) throws IOException {
        // null where the file system has none
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    /** Whether the folder still has the file: if somebody has removed the folder, another process may have one of its name. */
    public boolean isInPlace() {
        try {
            return Objects.equals(key, keyOf(file));
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        synchronized (HERE) {
            if (channel.isOpen()) {
                HERE.remove(file);
                channel.close();
            }
        }
    }
}
