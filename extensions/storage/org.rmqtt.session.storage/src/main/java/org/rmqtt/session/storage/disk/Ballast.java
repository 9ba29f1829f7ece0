package org.rmqtt.session.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that reserves disk space. When something else has filled the disk, deleting it lets the journal record drops and compact, without which
 * it could free nothing. Confined to the compaction thread.
 */
final class Ballast {
    static final String NAME = "ballast";

    private static final Logger LOG = LoggerFactory.getLogger(Ballast.class);
    private static final int CHUNK_BYTES = 256 * 1024;

    /** The file grows in steps, so that its fsync does not delay those of the journal for long. */
    private static final int STEP_BYTES = 16 * CHUNK_BYTES;

    private final Folder folder;
    private boolean exists;
    private long size;

    Ballast(Folder folder) throws IOException {
        this.folder = folder;
        this.exists = folder.names().contains(NAME);
        if (exists) {
            try (StoredFile file = folder.open(NAME)) {
                size = file.size();
            }
        }
    }

    /** Takes one step towards a size, and leaves so many bytes of the disk free; returns whether there was anything to do. */
    boolean resize(long wanted, long minFree) throws IOException {
        long next = Math.min(wanted, size + STEP_BYTES);
        if (next == size || (next > size && folder.free() - (next - size) < minFree)) {
            return false;
        }
        try (StoredFile file = exists ? folder.open(NAME) : folder.create(NAME)) {
            exists = true;
            // a compressing file system would allocate nothing for zeros
            SplittableRandom random = new SplittableRandom(size);
            byte[] chunk = new byte[(int) Math.min(CHUNK_BYTES, next)];
            for (long position = size; position < next; position += chunk.length) {
                if (position > size && (position - size) % StoredFile.MAX_UNSYNCED_BYTES == 0) {
                    file.force();
                }
                random.nextBytes(chunk);
                file.write(ByteBuffer.wrap(chunk, 0, (int) Math.min(chunk.length, next - position)), position);
            }
            file.truncate(next);
            file.force();
        }
        size = next;
        return true;
    }

    /** Frees the space. */
    void release() {
        if (!exists) {
            return;
        }
        try {
            folder.delete(NAME);
            LOG.warn("Deleted {} after a failed write, which frees {} bytes", folder.where(NAME), size);
            exists = false;
            size = 0;
        } catch (IOException e) {
            LOG.debug("Cannot delete {}: {}", folder.where(NAME), e.getMessage());
        }
    }
}
