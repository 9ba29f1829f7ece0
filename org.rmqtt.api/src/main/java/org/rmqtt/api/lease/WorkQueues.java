package org.rmqtt.api.lease;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.TopicFilter;

/**
 * What the core offers to a queue plug-in: it leases stored messages, sends them to clients, and carries data to the same plug-in on other
 * nodes. Who gets which message, and how often, is up to the plug-in. Thread-safe; nothing blocks.
 */
@ProviderType
public interface WorkQueues {
    /** A shared group whose name begins so gets no routed messages. Its members are the consumers of a queue, and must subscribe with QoS 1. */
    String GROUP_PREFIX = "$queue:";

    /**
     * Opens a queue, and creates it if it does not exist. It stays stored, and collects messages, until it is {@linkplain #retireOthers retired} or {@linkplain #delete deleted}.
     *
     * @param reader gets the oldest messages in order, if this node reads the queue; on a loop, one call at a time
     * @throws IllegalStateException if a queue of that name is open on this node
     */
    WorkQueue open(WorkQueue.Settings settings, Consumer<List<WorkQueue.Lease>> reader);

    /** Stops the collecting of each stored queue that is neither configured nor open on any node. It stays stored unless it is empty. */
    void retireOthers(Set<String> configured);

    /** The names of the stored queues, open or not. It reads all sessions of the cluster. */
    CompletionStage<Set<String>> stored();

    /** Deletes a stored queue with its messages; completes with whether there was one. */
    CompletionStage<Boolean> delete(String name);

    /** The members of a shared group that are connected to this node. */
    List<QueueConsumer> consumers(TopicFilter shared);

    /**
     * Opens this node's mailbox of a name.
     *
     * @param receiver called on a loop
     */
    Mailbox mailbox(String name, Consumer<Mailbox.Mail> receiver);

    /** A loop for the state of a queue. */
    SessionLoop loop(String name);
}
