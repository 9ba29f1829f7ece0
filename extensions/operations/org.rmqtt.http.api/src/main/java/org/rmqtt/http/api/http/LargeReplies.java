package org.rmqtt.http.api.http;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Builds and parses long lists. Their data arrives on an event loop, the applier or the thread that carries Raft proposals, for which
 * clients wait. There is one thread, so polling takes one CPU at most. Each queued task has a request that waits for it.
 */
public final class LargeReplies {
    private static final int MIN_ROWS = 200;
    private static final int ROW_BYTES = 500;

    /** The thread ends when it is idle, so it does not outlive the bundle. */
    public static final Executor THREAD =
            new ThreadPoolExecutor(0, 1, 100, TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>(), task -> {
                Thread thread = new Thread(task, "rmqtt-http-rows");
                thread.setDaemon(true);
                return thread;
            });

    private LargeReplies() {}

    /** A short reply is handled at once, so that it does not queue behind long ones. */
    public static Executor forRows(int rows) {
        return rows < MIN_ROWS ? Runnable::run : THREAD;
    }

    /** The same by its size. */
    public static Executor forBytes(int bytes) {
        return forRows(bytes / ROW_BYTES);
    }
}
