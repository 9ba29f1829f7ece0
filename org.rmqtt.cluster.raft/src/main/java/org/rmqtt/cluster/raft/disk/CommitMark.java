package org.rmqtt.cluster.raft.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.rmqtt.lib.ratis.VerifiedCopy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far the log is known to be on the disk: the last entry that was applied here. Ratis applies what this node has synced
 * and a majority has, so it is never taken back. It is written in passing and synced by {@link #sync}, so it may lag, which
 * is safe: it tells what is damaged, never what is whole. A second file has the same content, so that the mark survives damage
 * to either one. The operating system decides when that copy is flushed.
 */
public final class CommitMark implements AutoCloseable {
    /** There is no mark: the log is one of a release that wrote none. */
    static final long NONE = -2;

    private static final Logger LOG = LoggerFactory.getLogger(CommitMark.class);
    private static final String NAME = "committed";
    private static final String COPY = "committed.copy";
    private static final int MAGIC = 0x524D5143;
    private static final int SIZE = Integer.BYTES + Long.BYTES + Integer.BYTES;

    private final FileChannel file;
    private final FileChannel copy;
    private final ByteBuffer bytes = ByteBuffer.allocate(SIZE);
    private volatile long written;
    private volatile long synced;
    private volatile boolean fails;

    /** Opens that of a group's folder. */
    public CommitMark(Path group) throws IOException {
        written = Math.max(read(group), -1);
        synced = written;
        file = FileChannel.open(group.resolve(NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            copy = FileChannel.open(group.resolve(COPY), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            file.close();
            throw e;
        }
        try {
            write(written);
            file.truncate(SIZE).force(true);
            copy.truncate(SIZE).force(true);
            Disk.REAL.force(group);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Durably raises the mark of a group that no server uses, and creates it if necessary. */
    public static void raise(Path group, long index) throws IOException {
        try (CommitMark mark = new CommitMark(group)) {
            mark.applied(index);
        }
    }

    /** Whether a group had a mark, and neither file has it now. A release that copies the vote also writes a mark. */
    static boolean isLost(Path group) throws IOException {
        return read(group) == NONE
                && (group.resolve(NAME).toFile().length() > 0
                        || Files.exists(VerifiedCopy.of(group.resolve(MetadataCheck.VOTE))));
    }

    /** Reads that of a group's folder; -1 if nothing has been committed. */
    static long read(Path group) throws IOException {
        return Math.max(readFile(group.resolve(NAME)), readFile(group.resolve(COPY)));
    }

    private static long readFile(Path file) throws IOException {
        if (!Files.exists(file)) {
            return NONE;
        }
        ByteBuffer read = ByteBuffer.wrap(Files.readAllBytes(file));
        boolean valid = read.capacity() == SIZE
                && read.getInt(0) == MAGIC
                && read.getInt(SIZE - Integer.BYTES) == checkSum(read.array());
        return valid ? read.getLong(Integer.BYTES) : NONE;
    }

    private static int checkSum(byte[] record) {
        CRC32C sum = new CRC32C();
        sum.update(record, 0, SIZE - Integer.BYTES);
        return (int) sum.getValue();
    }

    /** An entry has been applied; called by the thread that applies. */
    public void applied(long index) {
        if (index <= written) {
            return;
        }
        try {
            write(index);
            written = index;
        } catch (IOException e) {
            failed(e);
        }
    }

    private void write(long index) throws IOException {
        bytes.clear().putInt(MAGIC).putLong(index);
        bytes.putInt(checkSum(bytes.array())).flip();
        file.write(bytes, 0);
        copy.write(bytes.rewind(), 0);
    }

    /** Whether it has changed since the last {@link #sync}. */
    public boolean hasChanged() {
        return written != synced;
    }

    /** Makes it last; any thread. */
    public void sync() {
        long now = written;
        try {
            file.force(false);
            synced = now;
        } catch (IOException e) {
            failed(e);
        }
    }

    private void failed(IOException e) {
        if (!fails && file.isOpen()) {
            fails = true;
            LOG.warn("Failed to persist the durable index of the Raft log: {}", e.toString());
        }
    }

    @Override
    public void close() {
        try (file;
                copy) {
            if (hasChanged()) {
                sync();
            }
        } catch (IOException e) {
            failed(e);
        }
    }
}
