package org.rmqtt.lib.ratis;

import java.lang.reflect.Field;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AwaitToRun;

/**
 * Ratis' log waits for its cache eviction thread while it holds the write lock, which that thread may be waiting for. A new term triggers
 * an eviction, so a server that closes just after a leadership transfer can deadlock.
 */
public final class CacheEviction {
    private CacheEviction() {}

    /** Ends the thread without the lock. Call it before the server closes. */
    public static void stop(RaftServer.Division server) {
        try {
            Field thread = SegmentedRaftLog.class.getDeclaredField("cacheEviction");
            thread.setAccessible(true);
            ((AwaitToRun) thread.get(server.getRaftLog())).close();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("unsupported version of Ratis", e);
        }
    }
}
