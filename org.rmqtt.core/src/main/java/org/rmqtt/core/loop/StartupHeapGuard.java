package org.rmqtt.core.loop;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.SoftReference;
import java.util.function.BooleanSupplier;
import org.rmqtt.core.limits.memory.StoreSize;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a start whose stored data does not fit in the heap, with an explanation instead of an {@code OutOfMemoryError}.
 *
 * <p>The JVM clears all soft references before it throws that error. The guard holds a softly referenced reserve, so it learns of the
 * exhaustion while the reserve is still free. No estimate decides, so a store that fits always opens.
 */
public final class StartupHeapGuard {

    /** {@code EX_CONFIG} of {@code sysexits.h}. The systemd unit does not restart after it. */
    private static final int EXIT_CODE = 78;

    private static final Logger LOG = LoggerFactory.getLogger(StartupHeapGuard.class);

    private static final long POLL_MILLIS = 20;
    private static final int RESERVE_PART = 32;
    private static final long MIN_RESERVE_BYTES = 4L << 20;
    private static final long MAX_RESERVE_BYTES = 64L << 20;
    private static final int CHUNK_BYTES = 64 * 1024;

    private final Runtime runtime = Runtime.getRuntime();
    private final long maxBytes = runtime.maxMemory();
    private final long reserveBytes = Math.max(MIN_RESERVE_BYTES, Math.min(MAX_RESERVE_BYTES, maxBytes / RESERVE_PART));
    private final BooleanSupplier isStarting;
    private final StoreSize stores;

    private StartupHeapGuard(BooleanSupplier isStarting, StoreSize stores) {
        this.isStarting = isStarting;
        this.stores = stores;
    }

    /** Watches the heap until the node is no longer starting. */
    public static void start(BooleanSupplier isStarting, StoreSize stores) {
        Thread thread = new Thread(new StartupHeapGuard(isStarting, stores)::watch, "rmqtt-heap-guard");
        thread.setDaemon(true);
        thread.start();
    }

    private long usedBytes() {
        return runtime.totalMemory() - runtime.freeMemory();
    }

    private void watch() {
        ReferenceQueue<byte[][]> cleared = new ReferenceQueue<>();
        SoftReference<byte[][]> reserve = null;
        try {
            while (isStarting.getAsBoolean()) {
                // reading the reference keeps the collector from clearing it for its age
                if (reserve != null && reserve.get() == null) {
                    if (usedBytes() + reserveBytes > maxBytes / 4 * 3) {
                        stores.exhausted(this::abort);
                        return;
                    }
                    reserve = null;
                }
                if (reserve == null && usedBytes() > maxBytes / 2) {
                    reserve = new SoftReference<>(new byte[(int) (reserveBytes / CHUNK_BYTES)][CHUNK_BYTES], cleared);
                }
                cleared.remove(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Halts as a crash would, which every store survives. A graceful shutdown could persist the part that was loaded. */
    private void abort(long requiredBytes) {
        // the rest of a Raft log cannot be measured without applying it
        long megabytes = Math.max(requiredBytes, 2 * maxBytes) >> 20;
        try {
            LOG.error(
                    "Startup aborted: the stored sessions, subscriptions and messages do not fit in the heap of {} MB."
                            + " They need about {} MB: start the node with -Xmx{}m in RMQTT_JAVA_OPTS. No data was lost",
                    maxBytes >> 20,
                    megabytes,
                    megabytes);
        } finally {
            runtime.halt(EXIT_CODE);
        }
    }
}
