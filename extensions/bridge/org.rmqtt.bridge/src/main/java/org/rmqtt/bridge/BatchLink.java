package org.rmqtt.bridge;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * A link that writes one batch at a time, in order, and waits for the response. The size of its batches adapts to the server's speed, and a
 * rejected batch is split until one message remains.
 *
 * @param <T> a message in the form in which it is written
 */
public abstract class BatchLink<T> implements Link {

    private final Site site;
    private final long maxBytes;
    private final BatchLimit limit;
    private final LongSupplier clock;
    private final List<Parcel> parcels = new ArrayList<>();
    private final List<T> items = new ArrayList<>();
    private long bytes;

    /** A batch ends with the message that reaches one of these limits. */
    protected BatchLink(Site site, int maxMessages, long maxBytes) {
        this(site, maxMessages, maxBytes, System::nanoTime);
    }

    BatchLink(Site site, int maxMessages, long maxBytes, LongSupplier clock) {
        this.site = site;
        this.maxBytes = maxBytes;
        this.limit = new BatchLimit(maxMessages, site.timeout().toNanos());
        this.clock = clock;
    }

    /**
     * Converts a message. It may be called again for the same message.
     *
     * @throws IllegalArgumentException if the message can never be written
     */
    protected abstract T prepare(Parcel parcel);

    /** About how many bytes an item adds to a batch. */
    protected abstract long weigh(T item);

    /**
     * Writes a batch. Any exception but a rejection closes the link, and the batch is written again later.
     *
     * @throws RejectedException if the server has rejected the batch, perhaps because of one item
     * @throws UnavailableException if the batch is not the cause; the link is closed, and the batch keeps its size
     */
    protected abstract void write(List<T> batch) throws Exception;

    /** What a batch adds to the timeout: the transfer time of its largest item. A batch that is too slow shrinks, but an item cannot. */
    protected final Duration transferTime(List<T> batch) {
        return site.transferTime(batch.stream().mapToLong(this::weigh).max().orElse(0));
    }

    /** Whether the link has {@link #trial}, so that a later message can be tried without overtaking earlier ones. */
    protected boolean supportsTrial() {
        return false;
    }

    /** Finds out whether {@link #write} would succeed, without a lasting effect. It throws what that would. */
    protected void trial(List<T> batch) throws Exception {
        throw new UnsupportedOperationException("this link has no trial writes");
    }

    /** Ends the connection, also one that is half made. */
    protected abstract void disconnect() throws Exception;

    @Override
    public final boolean send(Parcel parcel) {
        if (!parcels.isEmpty()
                && (parcels.size() >= limit.get() || bytes >= maxBytes || parcel.isAlone || parcels.get(0).isAlone)) {
            return false;
        }
        T item = prepare(parcel);
        parcels.add(parcel);
        items.add(item);
        bytes += weigh(item);
        return true;
    }

    @Override
    public final void flush() throws Exception {
        if (parcels.isEmpty()) {
            return;
        }
        Parcel first = parcels.get(0);
        try {
            long start = clock.getAsLong();
            if (first.isTrial) {
                trial(items);
            } else {
                write(items);
            }
            if (!first.isAlone) {
                limit.succeeded(parcels.size(), clock.getAsLong() - start);
            }
            parcels.forEach(Parcel::delivered);
        } catch (RejectedException e) {
            rejected(first, e);
        } catch (UnavailableException e) {
            throw e;
        } catch (Exception e) {
            limit.failed(parcels.size());
            throw e;
        } finally {
            clear();
        }
        site.wake();
    }

    private void rejected(Parcel first, RejectedException rejection) throws UnavailableException {
        Outlet outlet = first.load.outlet();
        String reason = Words.of(rejection);
        if (rejection.mayBeOutage() && !outlet.persists(parcels, reason)) {
            throw new UnavailableException(reason);
        }
        if (!first.isAlone) {
            limit.rejected(parcels.size());
        }
        if (parcels.size() == 1) {
            outlet.rejected(first, reason, rejection.mayBeOutage());
        } else {
            outlet.putBack(parcels);
        }
    }

    private void clear() {
        parcels.clear();
        items.clear();
        bytes = 0;
    }

    @Override
    public final void close() throws Exception {
        clear();
        disconnect();
    }
}
