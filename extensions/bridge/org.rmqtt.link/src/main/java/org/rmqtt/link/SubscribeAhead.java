package org.rmqtt.link;

import java.util.concurrent.ExecutionException;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.FilterSet;

/**
 * Sends the new filters of the dialing side ahead of its messages. The server processes no PUBLISH before an earlier SUBSCRIBE has taken
 * effect, so nothing waits for SUBACK. For one connection. Confined to the bridge's thread.
 */
final class SubscribeAhead {

    /** The interest of this side. */
    interface Source {

        /** The filters with all subscriptions so far; null if they are not known yet. */
        @Nullable
        FilterSet refresh() throws InterruptedException, ExecutionException;
    }

    private final NewFilters.Cursor newFilters;
    private final Source source;
    private final RemoteSubscriptions subscriptions;
    private final long timeoutNanos;
    private boolean isDue;
    private long deadlineNanos;

    SubscribeAhead(NewFilters.Cursor newFilters, Source source, RemoteSubscriptions subscriptions, long timeoutNanos) {
        this.newFilters = newFilters;
        this.source = source;
        this.subscriptions = subscriptions;
        this.timeoutNanos = timeoutNanos;
    }

    /** Whether the messages that were published so far may be sent. After a timeout they may, since the server does not answer. */
    boolean prepare(long nowNanos) throws InterruptedException, ExecutionException {
        if (newFilters.poll() != NewFilters.NONE && !isDue) {
            isDue = true;
            deadlineNanos = nowNanos + timeoutNanos;
        }
        if (isDue && !subscriptions.isBusy()) {
            FilterSet filters = source.refresh();
            isDue = filters == null || !subscriptions.reconcile(filters, nowNanos);
        }
        return !isDue || nowNanos - deadlineNanos >= 0;
    }
}
