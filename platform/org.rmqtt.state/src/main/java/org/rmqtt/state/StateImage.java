package org.rmqtt.state;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.rmqtt.state.CommandReply.Grant;
import org.rmqtt.wire.ClientRecordProto;
import org.rmqtt.wire.DonorProto;
import org.rmqtt.wire.InboxPlaceProto;
import org.rmqtt.wire.NodeRecordProto;
import org.rmqtt.wire.NodeStoreProto;
import org.rmqtt.wire.NodeZoneProto;
import org.rmqtt.wire.ObligationProto;
import org.rmqtt.wire.SnapshotEndProto;
import org.rmqtt.wire.SnapshotEntryProto;
import org.rmqtt.wire.SnapshotHeaderProto;
import org.rmqtt.wire.codec.WireMessages;

/**
 * A state as it was at one index, written while further commands are applied. Taking it copies the nodes and the settings, and nothing
 * else: the obligations stay as they are until it is closed, and a client record that is about to change is saved first,
 * where whoever comes first, the applier or the writer, marks it with the number of the image.
 */
public final class StateImage implements AutoCloseable {
    /** The format that is written; older ones are read. */
    static final int FORMAT = 1;

    private final StateData data;
    private final int cut;
    private final SnapshotHeaderProto header;
    private final long clientCount;
    private final List<NodeRecord> nodes;
    private final Map<Long, Long> stores;
    private final Zones zones;
    private final Iterator<SnapshotEntryProto> settings;
    private final Collection<Obligations.Entry> obligations;
    private final Queue<ClientRecordProto> saved = new ConcurrentLinkedQueue<>();

    StateImage(StateData data, int cut) {
        this.data = data;
        this.cut = cut;
        this.header = SnapshotHeaderProto.newBuilder()
                .setFormat(FORMAT)
                .setApplied(data.appliedIndex)
                .setTimeMillis(data.timeMillis)
                .setLevel(data.level)
                .setDigest(data.digest)
                .setLastConnectionNumber(data.lastConnectionNumber)
                .build();
        this.clientCount = data.clients.size();
        this.nodes = List.copyOf(data.nodes.values());
        this.stores = Map.copyOf(data.stores);
        this.zones = data.zones;
        this.settings = data.settings.capture().iterator();
        this.obligations = data.obligations.capture();
    }

    /** The index of the last command that it shows. */
    public long applied() {
        return header.getApplied();
    }

    /** The applier is about to change a record. */
    void save(ClientRecord client) {
        synchronized (client) {
            ClientRecordProto proto = take(client);
            if (proto != null) {
                saved.add(proto);
            }
        }
    }

    private ClientRecordProto take(ClientRecord client) {
        synchronized (client) {
            if (client.cut == cut) {
                return null;
            }
            client.cut = cut;
            return encode(client);
        }
    }

    /**
     * Writes the image, once; on any thread.
     *
     * @throws IOException if the stream does
     */
    public void writeTo(OutputStream out) throws IOException {
        entry().setHeader(header).build().writeDelimitedTo(out);
        for (NodeRecord node : nodes) {
            entry().setNode(encode(node)).build().writeDelimitedTo(out);
        }
        for (Map.Entry<Long, Long> store : stores.entrySet()) {
            entry().setStore(NodeStoreProto.newBuilder()
                            .setNodeId(store.getKey())
                            .setStore(store.getValue()))
                    .build()
                    .writeDelimitedTo(out);
        }
        for (Map.Entry<Long, String> zone : zones.labels().entrySet()) {
            entry().setZone(NodeZoneProto.newBuilder().setNodeId(zone.getKey()).setZone(zone.getValue()))
                    .build()
                    .writeDelimitedTo(out);
        }
        while (settings.hasNext()) {
            settings.next().writeDelimitedTo(out);
        }
        long clients = 0;
        for (ClientRecord client : data.clients.values()) {
            ClientRecordProto proto = take(client);
            if (proto != null) {
                entry().setClient(proto).build().writeDelimitedTo(out);
                clients++;
            }
        }
        long owed = obligations.size();
        for (Obligations.Entry each : obligations) {
            entry().setObligation(encode(each.obligation(), each.pending()))
                    .build()
                    .writeDelimitedTo(out);
        }
        data.forget(this);
        for (ClientRecordProto proto = saved.poll(); proto != null; proto = saved.poll()) {
            entry().setClient(proto).build().writeDelimitedTo(out);
            clients++;
        }
        if (clients != clientCount) {
            throw new IllegalStateException("the snapshot should have " + clientCount + " clients, but has " + clients);
        }
        entry().setEnd(SnapshotEndProto.newBuilder().setClients(clients).setObligations(owed))
                .build()
                .writeDelimitedTo(out);
    }

    private static SnapshotEntryProto.Builder entry() {
        return SnapshotEntryProto.newBuilder();
    }

    private static NodeRecordProto encode(NodeRecord node) {
        return NodeRecordProto.newBuilder()
                .setNodeId(node.ref().id())
                .setIncarnation(node.ref().incarnation())
                .setInstance(node.instance())
                .setMinLevel(node.minLevel())
                .setMaxLevel(node.maxLevel())
                .build();
    }

    private static ObligationProto encode(Obligation obligation, boolean pending) {
        ObligationProto.Builder proto = ObligationProto.newBuilder()
                .setId(obligation.id())
                .setNodeId(obligation.nodeId())
                .setDueMillis(obligation.dueMillis())
                .setClientId(obligation.clientId())
                .setEpoch(obligation.epoch())
                .setPending(pending);
        if (obligation.will() != null) {
            proto.setWill(WireMessages.encode(obligation.will()));
        }
        return proto.build();
    }

    private static ClientRecordProto encode(ClientRecord client) {
        ClientRecordProto.Builder proto = ClientRecordProto.newBuilder()
                .setClientId(client.clientId())
                .setOwnerId(client.owner.id())
                .setOwnerIncarnation(client.owner.incarnation())
                .setEpoch(client.epoch)
                .setConnectionId(client.connectionId)
                .setLastNumber(client.lastNumber)
                .setOnline(client.online)
                .setExpirySeconds(client.expirySeconds)
                .setMaxQueue(client.maxQueue())
                .setConnectionNumber(client.connectionNumber)
                .setTimeMillis(client.timeMillis);
        addReply(proto, client.claimReply);
        addReply(proto, client.lastReply);
        if (client.will != null) {
            proto.setWill(WireMessages.encode(client.will));
        }
        if (!client.ownership.equals(Ownership.NONE)) {
            proto.setOwnership(client.ownership.encode());
        }
        if (client.lastConnect.isKnown()) {
            proto.setLastConnect(client.lastConnect.proto());
        }
        if (client.inbox != null) {
            proto.setInbox(InboxPlaceProto.newBuilder()
                    .setId(client.inbox.id())
                    .setTerm(client.inbox.term())
                    .setConfiguration(client.inbox.configuration())
                    .addAllCopies(client.inbox.copies())
                    .addAllDonors(client.inbox.donors().stream()
                            .map(donor -> DonorProto.newBuilder()
                                    .setNode(donor.node())
                                    .setUpTo(donor.upTo())
                                    .build())
                            .toList()));
        }
        for (Subscription subscription : client.subscriptions()) {
            proto.addSubscriptions(WireMessages.encode(subscription.filter(), subscription.options()));
        }
        return proto.build();
    }

    private static void addReply(ClientRecordProto.Builder proto, CommandReply reply) {
        switch (reply) {
            case null -> {}
            case CommandReply.Claimed claimed ->
                proto.setClaimedEpoch(claimed.epoch())
                        .setPreviousOwner(claimed.previousOwner())
                        .setSessionPresent(claimed.sessionPresent());
            case CommandReply.Imported imported ->
                proto.setClaimedEpoch(imported.epoch())
                        .setPreviousOwner(imported.owner())
                        .setImportedFrom(imported.from())
                        .setImported(true);
            case CommandReply.Subscribed subscribed ->
                proto.setLastIndex(subscribed.index())
                        .setLastGrants(bytes(subscribed.grants().stream()
                                .mapToInt(Grant::ordinal)
                                .toArray()));
            case CommandReply.Unsubscribed done ->
                proto.setLastExisted(bytes(
                        done.existed().stream().mapToInt(was -> was ? 1 : 0).toArray()));
            case CommandReply.Accepted _,
                    CommandReply.Up _,
                    CommandReply.Configured _,
                    CommandReply.Changed _,
                    CommandReply.Refused _ -> {}
        }
    }

    private static ByteString bytes(int[] values) {
        byte[] bytes = new byte[values.length];
        for (int i = 0; i < values.length; i++) {
            bytes[i] = (byte) values[i];
        }
        return ByteString.copyFrom(bytes);
    }

    /** Ends it, whether it was written or not. */
    @Override
    public void close() {
        data.forget(this);
        saved.clear();
    }
}
