package org.rmqtt.core.log;

import java.util.Arrays;

/** The digests of the state at its latest indexes. It has its own lock, so that heartbeats never wait for the applier. */
final class DigestHistory {
    private static final int SIZE = 4096;

    private final long[] digests = new long[SIZE];
    private long last;

    synchronized void add(long index, long digest) {
        last = index;
        digests[slot(index)] = digest;
    }

    /** The state has been replaced. */
    synchronized void restart(long index, long digest) {
        Arrays.fill(digests, 0);
        add(index, digest);
    }

    /** The last index and its digest. */
    synchronized long[] position() {
        return new long[] {last, digests[slot(last)]};
    }

    synchronized boolean contradicts(long index, long digest) {
        long known = digests[slot(index)];
        return index > 0 && index <= last && index > last - SIZE && known != 0 && known != digest;
    }

    private static int slot(long index) {
        return (int) index & (SIZE - 1);
    }
}
