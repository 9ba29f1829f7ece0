package org.rmqtt.session.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * A file of the file system.
 *
 * @param guard is asked before anything counts as forced
 */
record OpenFile(FileChannel channel, Guard guard) implements StoredFile {
    /** Knows whether the file still is where it was opened. */
    @FunctionalInterface
    interface Guard {
        /** Throws if it is not. */
        void check() throws IOException;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        long at = position;
        while (source.hasRemaining()) {
            at += channel.write(source, at);
        }
    }

    @Override
    public void read(ByteBuffer target, long position) throws IOException {
        long at = position;
        int count = 0;
        while (target.hasRemaining() && count >= 0) {
            count = channel.read(target, at);
            at += count;
        }
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public void truncate(long size) throws IOException {
        channel.truncate(size);
    }

    @Override
    public void force() throws IOException {
        channel.force(false);
        guard.check();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
