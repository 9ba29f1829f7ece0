package org.rmqtt.bridge;

import java.io.IOException;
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
    /** A rejection that may be an outage is retried so many times, with backoff, before later messages are tried. */
    private static final int OUTAGE_RETRIES = 4;

    private final Site site;
    private final long maxBytes;
    private final BatchLimit limit;
    private final LongSupplier clock;
    private final List<Parcel> parcels = new ArrayList<>();
    private final List<T> items = new ArrayList<>();
    private long bytes;
    private int outageRetries;

    /** Whether this server has been seen to reject single messages with the response that it also has for outages. */
    private boolean isOutageResponseUnspecific;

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
     * Writes a batch. Any exception but the following closes the link, and the batch is written again later.
     *
     * @throws RejectedException if the server has rejected the batch, perhaps because of one item
     */
    protected abstract void write(List<T> batch) throws Exception;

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
                outageRetries = 0;
            }
            parcels.forEach(Parcel::delivered);
        } catch (RejectedException e) {
            rejected(first, e);
        } catch (Exception e) {
            limit.failed(parcels.size());
            throw e;
        } finally {
            clear();
        }
        site.wake();
    }

    private void rejected(Parcel first, RejectedException rejection) throws IOException {
        if (!first.isAlone) {
            limit.rejected(parcels.size());
        }
        if (rejection.mayBeOutage() && !isOutageResponseUnspecific && outageRetries < OUTAGE_RETRIES) {
            outageRetries++;
            throw new IOException(rejection.getMessage());
        }
        if (parcels.size() == 1) {
            isOutageResponseUnspecific |= rejection.mayBeOutage() && first.isLastAttempt;
            first.refused(Words.of(rejection));
        } else {
            first.load.outlet().putBack(parcels);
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
