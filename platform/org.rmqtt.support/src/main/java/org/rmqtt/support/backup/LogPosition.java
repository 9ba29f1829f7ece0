package org.rmqtt.support.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;

/**
 * Tells how much of the Raft log a backup has. The time of a backup does not: a node that was stopped or partitioned has an older state
 * than its peers.
 */
final class LogPosition {
    /** A commit mark has a magic number, the index and a checksum. */
    private static final int MARK_BYTES = Integer.BYTES + Long.BYTES + Integer.BYTES;

    private LogPosition() {}

    /** Reads an entry of a backup. */
    interface Content {
        byte[] of(String name) throws IOException;
    }

    /** The line for the operator; empty if no entry is a commit mark. */
    static Optional<String> describe(Collection<String> names, Content content) throws IOException {
        long index = -1;
        for (String name : names) {
            if (DataFiles.isClusterState(name) && name.matches(".*/committed(\\.copy)?")) {
                byte[] mark = content.of(name);
                if (mark.length == MARK_BYTES) {
                    index = Math.max(index, ByteBuffer.wrap(mark).getLong(Integer.BYTES));
                }
            }
        }
        return index < 0
                ? Optional.empty()
                : Optional.of("The cluster state ends at log index " + index + ". Use --new-cluster only with the"
                        + " archive that has the highest index: the others lack later sessions and removals.");
    }
}
