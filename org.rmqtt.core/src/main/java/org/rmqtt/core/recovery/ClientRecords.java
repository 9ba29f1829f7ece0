package org.rmqtt.core.recovery;

import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.packet.Will;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.LastConnect;
import org.rmqtt.state.Obligation;
import org.rmqtt.state.Ownership;
import org.rmqtt.state.Subscription;
import org.rmqtt.wire.FilterProto;
import org.rmqtt.wire.KeptClientProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptSubscriptionProto;
import org.rmqtt.wire.KeptWillProto;
import org.rmqtt.wire.codec.WireMessages;

/** The records of {@link PersistentClients}: what they say is taken at once, since the state goes on, and written later. */
final class ClientRecords {
    private ClientRecords() {}

    /** A client as it is now; a session of 0 is named by the number of this very record. */
    static JournalRecord of(long session, ClientRecord client) {
        return new OfClient(
                session,
                client.clientId(),
                client.isOnline(),
                client.timeMillis(),
                client.expirySeconds(),
                client.maxQueue(),
                client.isWillDenied(client.will()) ? null : client.will(),
                client.ownership(),
                client.lastConnect());
    }

    private record OfClient(
            long session,
            String clientId,
            boolean online,
            long sinceMillis,
            long expirySeconds,
            int maxQueue,
            Will will,
            Ownership ownership,
            LastConnect lastConnect)
            implements JournalRecord {
        @Override
        public byte[] bytes() {
            KeptClientProto.Builder proto = KeptClientProto.newBuilder()
                    .setSession(session)
                    .setClientId(clientId)
                    .setOnline(online)
                    .setSinceMillis(sinceMillis)
                    .setExpirySeconds(expirySeconds)
                    .setMaxQueue(maxQueue);
            if (will != null) {
                proto.setWill(WireMessages.encode(will));
            }
            if (!ownership.equals(Ownership.NONE)) {
                proto.setOwnership(ownership.encode());
            }
            if (lastConnect.isKnown()) {
                proto.setLastConnect(lastConnect.proto());
            }
            return KeptProto.newBuilder().setClient(proto).build().toByteArray();
        }

        @Override
        public int weight() {
            return 100 + clientId.length() + weightOf(will) + lastConnect.size();
        }
    }

    /** A subscription as it is now. */
    static JournalRecord of(long session, Subscription subscription) {
        FilterProto filter = WireMessages.encode(subscription.filter(), subscription.options());
        return new JournalRecord() {
            @Override
            public byte[] bytes() {
                return KeptProto.newBuilder()
                        .setSubscription(KeptSubscriptionProto.newBuilder()
                                .setSession(session)
                                .setFilter(filter))
                        .build()
                        .toByteArray();
            }

            @Override
            public int weight() {
                return 100 + filter.getText().length();
            }
        };
    }

    /** A will that is owed; one that is pending is discarded if its client comes back in time. */
    static JournalRecord of(Obligation owed, boolean pending, long messageNumber) {
        return new JournalRecord() {
            @Override
            public byte[] bytes() {
                return KeptProto.newBuilder()
                        .setWill(KeptWillProto.newBuilder()
                                .setClientId(owed.clientId())
                                .setWill(WireMessages.encode(owed.will()))
                                .setDueMillis(owed.dueMillis())
                                .setPending(pending)
                                .setNumber(messageNumber))
                        .build()
                        .toByteArray();
            }

            @Override
            public int weight() {
                return 100 + owed.clientId().length() + weightOf(owed.will());
            }
        };
    }

    /** That the node is alive. */
    static JournalRecord alive(long millis) {
        return () -> KeptProto.newBuilder().setAliveMillis(millis).build().toByteArray();
    }

    private static int weightOf(Will will) {
        return will == null ? 0 : will.payload().length + will.topic().length() + 100;
    }
}
