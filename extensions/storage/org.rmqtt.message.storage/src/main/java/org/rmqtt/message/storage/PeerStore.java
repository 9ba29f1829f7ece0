package org.rmqtt.message.storage;

import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.message.storage.ReceiptLedger.Unconfirmed;
import org.rmqtt.wire.ReceiptsProto;
import org.rmqtt.wire.StoredQueryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The message store of another node: sends it queries and receipts, and tracks whether it answers. Confined to the cluster thread. */
final class PeerStore {
    static final String QUERY = "rmqtt-message-storage.query";
    static final String TRANSFER = "rmqtt-message-storage.transfer";
    static final String RECEIPTS = "rmqtt-message-storage.receipts";

    private static final Logger LOG = LoggerFactory.getLogger(PeerStore.class);

    private enum Health {
        UP,
        /** Its requests fail. It is still queried, because a failure costs no time. */
        FAILING,
        /** A query has timed out. It is not queried until it answers a probe. */
        UNRESPONSIVE
    }

    private final long node;
    private final PeerNetwork network;
    private final Executor thread;
    private Health health = Health.UP;
    private boolean isSending;

    PeerStore(long node, PeerNetwork network, Executor thread) {
        this.node = node;
        this.network = network;
        this.thread = thread;
    }

    boolean isUnresponsive() {
        return health == Health.UNRESPONSIVE;
    }

    boolean acceptsReceipts() {
        return health == Health.UP && !isSending;
    }

    CompletionStage<byte[]> query(StoredQueryProto query) {
        return network.ask(node, QUERY, query.toByteArray());
    }

    /** Sends receipts in batches, one at a time. Without any, it probes a node that is not up. */
    void send(List<Unconfirmed> receipts) {
        if (isSending || (receipts.isEmpty() && health == Health.UP)) {
            return;
        }
        ReceiptsProto.Builder batch = ReceiptsProto.newBuilder();
        long size = 0;
        for (int i = 0; i < receipts.size() && size < Store.PAGE_BYTES; i++) {
            batch.addReceipts(receipts.get(i).receipt());
            size += receipts.get(i).receipt().getSerializedSize();
        }
        int count = batch.getReceiptsCount();
        isSending = true;
        network.ask(node, RECEIPTS, batch.build().toByteArray())
                .whenCompleteAsync(
                        (answer, failure) -> {
                            isSending = false;
                            if (failure == null) {
                                answered();
                                receipts.subList(0, count)
                                        .forEach(each -> each.confirm().run());
                                send(receipts.subList(count, receipts.size()));
                            } else {
                                failed(failure);
                            }
                        },
                        thread);
    }

    void answered() {
        if (health != Health.UP) {
            LOG.info("The message store of node {} is reachable again", node);
        }
        health = Health.UP;
    }

    void failed(Throwable failure) {
        if (health == Health.UP) {
            warn(String.valueOf(failure instanceof CompletionException ? failure.getCause() : failure));
            health = Health.FAILING;
        }
    }

    void timedOut() {
        if (health == Health.UP) {
            warn("timeout after " + Gathering.PAGE_TIMEOUT_MILLIS + " ms");
        }
        health = Health.UNRESPONSIVE;
    }

    private void warn(String cause) {
        LOG.warn(
                "Cannot reach the message store of node {} ({}): new subscriptions do not get its stored messages."
                        + " Check that the node is up, and runs rmqtt-message-storage of this release",
                node,
                cause);
    }
}
