package org.rmqtt.core.feed;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.lease.WorkQueue;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.session.LeaseWindow;

/** The connection to the session of a work queue. Its MQTT window is 0: messages leave the session only as leases. */
final class LeaseConnection extends FeedConnection {
    /** Inherited messages become dead letters, which needs no consumer, so they are leased even if the reader asks for none. */
    private static final int INHERITED_WINDOW = 256;

    private final IntSupplier window;
    private final long maxBytes;
    private final Consumer<List<WorkQueue.Lease>> reader;
    private final Queue<LeaseWindow.Slot> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private List<WorkQueue.Lease> batch = new ArrayList<>();

    private final class Lease implements WorkQueue.Lease {
        private final LeaseWindow.Slot slot;
        private final Message message;
        private final boolean isInherited;

        Lease(LeaseWindow.Slot slot) {
            this.slot = slot;
            this.message = forReader(slot.message());
            this.isInherited = LeaseConnection.this.isInherited(message);
        }

        @Override
        public boolean isInherited() {
            return isInherited;
        }

        @Override
        public Message message() {
            return message;
        }

        @Override
        public void acknowledge() {
            acknowledged.add(slot);
            refresh();
        }

        @Override
        public void recordDrop(DropReason reason) {
            if (!isWithdrawn()) {
                droppedByReader(message, reason);
            }
        }

        @Override
        public boolean isWithdrawn() {
            return !slot.isOpen();
        }
    }

    LeaseConnection(
            SessionLoop loop,
            FeedSettings settings,
            Set<String> filters,
            IntSupplier window,
            long maxBytes,
            Consumer<List<WorkQueue.Lease>> reader,
            Runnable whenChanged) {
        super(loop, 0, settings, filters, unused -> {}, whenChanged);
        this.window = window;
        this.maxBytes = maxBytes;
        this.reader = reader;
    }

    /** Applies the acknowledgements and the window soon; any thread. */
    void refresh() {
        if (isScheduled.compareAndSet(false, true)) {
            onLoop(() -> {
                isScheduled.set(false);
                goOn();
            });
        }
    }

    @Override
    protected void goOn() {
        if (!isConnected()) {
            acknowledged.clear();
            return;
        }
        LeaseWindow leases = session().outbound().feed().leases();
        for (LeaseWindow.Slot slot = acknowledged.poll(); slot != null; slot = acknowledged.poll()) {
            leases.acknowledge(slot);
        }
        int wanted = Math.max(window.getAsInt(), hasInherited() ? INHERITED_WINDOW : 0);
        leases.open(isFlowing() ? wanted : 0, maxBytes, this::leased);
        session().outbound().drain();
    }

    private void leased(LeaseWindow.Slot slot) {
        if (batch.isEmpty()) {
            onLoop(this::handOver);
        }
        batch.add(new Lease(slot));
    }

    private void handOver() {
        List<WorkQueue.Lease> leases = batch;
        batch = new ArrayList<>();
        read(() -> reader.accept(leases));
    }

    @Override
    public boolean isWritable() {
        return false;
    }
}
