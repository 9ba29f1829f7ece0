package org.rmqtt.core.session;

import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.metrics.Counter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Charges one session's queue, in memory and on disk, to its tenant's {@code max_queued_bytes}. On the session's loop, but for {@link #close}. */
final class QueueQuota {
    private static final Logger LOG = LoggerFactory.getLogger(QueueQuota.class);

    /** A connected client may queue this much in any case, so that offline sessions do not starve the tenant's live traffic. */
    static final long CONNECTED_BYTES = 64 * 1024;

    private final Session session;
    private final Tenant tenant;
    private long charged;
    private boolean isClosed;

    QueueQuota(Session session, Tenant tenant) {
        this.session = session;
        this.tenant = tenant;
    }

    private SessionServices services() {
        return session.context().services();
    }

    /** The quota that applies to this session now; 0 for none. */
    private long limit(TenantUsage usage) {
        Outbound outbound = session.outbound();
        return outbound.connection() != null && outbound.queue().bytes() < CONNECTED_BYTES
                ? 0
                : services().hooks().quotaOf(tenant).orElseGet(usage::quota).maxQueuedBytes();
    }

    /** What the tenant has queued, in relation to that quota. */
    double usage() {
        TenantUsage usage = services().registry().usage(tenant);
        long max = limit(usage);
        return max == 0 ? 0 : (double) usage.queuedBytes() / max;
    }

    /** Whether the queue may take a message, if the tenant may exceed its quota by some bytes; reports it if not. */
    boolean admits(Queued entry, long excessBytes) {
        update();
        TenantUsage usage = services().registry().usage(tenant);
        long max = limit(usage);
        if (max == 0 || usage.queuedBytes() + FeedQueue.bytesOf(entry.message()) - excessBytes <= max) {
            return true;
        }
        session.context().counters().add(Counter.TENANT_QUEUE_FULL);
        if (usage.dropped(session.context().env().nanoTime())) {
            LOG.warn(
                    "Tenant {} has reached max_queued_bytes = {}: dropping new messages for its sessions, first for client {}",
                    tenant.name(),
                    max,
                    session.clientId());
        }
        return false;
    }

    /** Brings the tenant's usage up to date with the queue. */
    synchronized void update() {
        if (!isClosed) {
            charge(session.outbound().queue().bytes());
        }
    }

    /** The session is about to leave the registry; any thread. */
    synchronized void close() {
        charge(0);
        isClosed = true;
    }

    private void charge(long bytes) {
        if (bytes != charged) {
            services().registry().usage(tenant).addQueuedBytes(bytes - charged);
            charged = bytes;
        }
    }
}
