package org.rmqtt.api.lease;

import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.mqtt.Message;

/** A feed whose messages are leased and acknowledged one by one. A lease that stays open delays no other message. It never expires. */
@ProviderType
public interface WorkQueue extends Feed {
    /** The most leases that can be open. They also hold at most a quarter of the memory for messages, and no more than is free. */
    int MAX_LEASES = 65_536;

    /**
     * What a queue stores.
     *
     * @param filter a plain topic filter, mounted if it is a tenant's; empty if messages are only appended
     * @param sharedGroup a group of that filter whose members get no routed messages while the queue exists
     * @param maxBytes of topics and payloads
     * @param maxLeasedBytes no further message is leased while the open leases have this size
     */
    record Settings(
            String name,
            Optional<String> filter,
            Optional<String> sharedGroup,
            int maxMessages,
            long maxBytes,
            WhenFull whenFull,
            long maxLeasedBytes) {}

    /** A message that stays stored until it is acknowledged. Thread-safe. */
    @ProviderType
    interface Lease {
        /** As it was published. */
        Message message();

        /** Removes the message from the queue. */
        void acknowledge();

        /** Adds the message to the drop record of the queue. The reader must still acknowledge it. */
        default void recordDrop(DropReason reason) {}

        /** See {@link Feed.Batch#isInherited}. */
        default boolean isInherited() {
            return false;
        }

        /** Whether the lease is void: the message has been deleted, or will be leased again, perhaps on another node. */
        boolean isWithdrawn();
    }

    /** Sets how many leases may be open; 0 at first. */
    void setWindow(int leases);

    /** Whether a node may read the queue, as far as this node has applied the log. One that was declared down may still believe that it does. */
    boolean isOwnedBy(long node);

    /** Whether the queue rejects publishers, on whatever node it is. Appended messages are accepted all the same. */
    boolean isFull();
}
