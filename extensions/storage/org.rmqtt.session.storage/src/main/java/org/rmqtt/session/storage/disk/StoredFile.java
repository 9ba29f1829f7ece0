package org.rmqtt.session.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A file of a {@link Folder}, as far as the journal uses one. Thread-safe. */
public interface StoredFile extends Closeable {
    /** A bulk write is synced after so many bytes. It then proceeds at the pace of the disk, and no fsync waits behind all of it. */
    int MAX_UNSYNCED_BYTES = 1024 * 1024;

    /** Writes all that the buffer has. It may get lost until {@link #force} has returned. */
    void write(ByteBuffer source, long position) throws IOException;

    /** Reads as much as the buffer takes, or as there is; less only at the end of the file. */
    void read(ByteBuffer target, long position) throws IOException;

    long size() throws IOException;

    /** Cuts off what comes after a place. */
    void truncate(long size) throws IOException;

    /** Returns when all that was written is on stable storage. */
    void force() throws IOException;
}
