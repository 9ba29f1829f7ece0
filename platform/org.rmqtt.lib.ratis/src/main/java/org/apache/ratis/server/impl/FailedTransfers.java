package org.apache.ratis.server.impl;

import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;

/**
 * A leadership transfer that fails immediately stays pending in Ratis, without a timeout. The leader then rejects every write for the
 * rest of its term. The pending request is private.
 */
public final class FailedTransfers {
    private static final Field PENDING;

    static {
        try {
            PENDING = TransferLeadership.class.getDeclaredField("pending");
            PENDING.setAccessible(true);
        } catch (NoSuchFieldException e) {
            throw new LinkageError("unsupported version of Ratis", e);
        }
    }

    private FailedTransfers() {}

    /** Removes the pending transfer if it has completed. */
    public static void clear(RaftServer.Division server) {
        try {
            clear((AtomicReference<?>) PENDING.get(((RaftServerImpl) server).getTransferLeadership()));
        } catch (IllegalAccessException e) {
            throw new LinkageError("unsupported version of Ratis", e);
        }
    }

    private static <T> void clear(AtomicReference<T> pending) {
        T request = pending.get();
        if (request instanceof TransferLeadership.PendingRequest transfer
                && transfer.getReplyFuture().isDone()) {
            pending.compareAndSet(request, null);
        }
    }
}
