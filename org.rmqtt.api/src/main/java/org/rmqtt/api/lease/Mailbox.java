package org.rmqtt.api.lease;

import java.util.List;
import java.util.SortedSet;
import org.osgi.annotation.versioning.ProviderType;
import org.rmqtt.api.mqtt.Message;

/**
 * Carries data to the mailbox of the same name on another node of a Raft cluster, on the lanes of published messages. Mail arrives in order.
 * It is lost without notice if either mailbox is not open, or either node is down. Thread-safe; nothing blocks.
 */
@ProviderType
public interface Mailbox extends AutoCloseable {
    /**
     * What a node has sent.
     *
     * @param node the other node
     * @param header not to be changed
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Mail(long node, byte[] header, List<Message> messages) {}

    /** The other nodes that are up. */
    SortedSet<Long> peers();

    /** Sends mail. The caller limits how much is in flight. */
    void send(Mail mail);

    @Override
    void close();
}
