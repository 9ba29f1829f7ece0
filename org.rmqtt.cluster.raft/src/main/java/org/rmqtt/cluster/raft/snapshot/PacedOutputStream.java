package org.rmqtt.cluster.raft.snapshot;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.rmqtt.cluster.raft.disk.Disk;

/** Writes a file with an fsync after each megabyte, so that the fsyncs of the log do not wait behind all of it. */
final class PacedOutputStream extends FilterOutputStream {
    private static final int MAX_UNSYNCED_BYTES = 1024 * 1024;

    private final Disk disk;
    private final Path file;
    private long unsyncedBytes;

    PacedOutputStream(Disk disk, Path file) throws IOException {
        super(disk.write(file));
        this.disk = disk;
        this.file = file;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (unsyncedBytes >= MAX_UNSYNCED_BYTES) {
            unsyncedBytes = 0;
            disk.force(file);
        }
        out.write(bytes, offset, length);
        unsyncedBytes += length;
    }
}
