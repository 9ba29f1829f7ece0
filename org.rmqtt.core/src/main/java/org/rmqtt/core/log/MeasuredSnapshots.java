package org.rmqtt.core.log;

import java.io.IOException;
import java.io.InputStream;
import org.rmqtt.core.limits.memory.StateWeight;
import org.rmqtt.core.limits.memory.StoreSize;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.StateObserver;
import org.rmqtt.wire.ClientRecordProto;
import org.rmqtt.wire.SnapshotEntryProto;

/** Reads a snapshot, and estimates the heap that it needs. */
final class MeasuredSnapshots {
    private MeasuredSnapshots() {}

    static BrokerState read(InputStream in, StateObserver observer, StoreSize size) throws IOException {
        try (StoreSize.Scan scan = size.scan("snapshot")) {
            return BrokerState.read(
                    in,
                    observer,
                    entry -> scan.add(entry.hasClient() ? weight(entry.getClient()) : 0, willBytes(entry)));
        }
    }

    private static long willBytes(SnapshotEntryProto entry) {
        return entry.getObligation().getWill().getSerializedSize();
    }

    private static long weight(ClientRecordProto client) {
        long bytes = StateWeight.SESSION;
        bytes += StateWeight.client(
                client.getClientId(),
                client.getExpirySeconds() > 0,
                client.getWill().getSerializedSize());
        bytes += StateWeight.lastConnect(client.getLastConnect().getSerializedSize());
        for (int i = 0; i < client.getSubscriptionsCount(); i++) {
            bytes += StateWeight.newSubscription(client.getSubscriptions(i).getText());
        }
        return bytes;
    }
}
