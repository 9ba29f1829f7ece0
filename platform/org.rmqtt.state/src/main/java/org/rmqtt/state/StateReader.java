package org.rmqtt.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.rmqtt.api.cluster.NewerReleaseException;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply.Grant;
import org.rmqtt.wire.ClientRecordProto;
import org.rmqtt.wire.InboxPlaceProto;
import org.rmqtt.wire.NodeRecordProto;
import org.rmqtt.wire.ObligationProto;
import org.rmqtt.wire.SnapshotEndProto;
import org.rmqtt.wire.SnapshotEntryProto;
import org.rmqtt.wire.SnapshotHeaderProto;
import org.rmqtt.wire.codec.WireMessages;

/** Reads what {@link StateImage} writes. */
final class StateReader {
    private static final Grant[] GRANTS = Grant.values();

    private final StateData data;
    private final int highest;
    private long obligations;

    private StateReader(StateObserver observer, int highest) {
        this.highest = highest;
        data = new StateData(observer);
    }

    static StateData read(InputStream in, StateObserver observer, int highest) throws IOException {
        return read(in, observer, highest, entry -> true);
    }

    static StateData read(InputStream in, StateObserver observer, int highest, Predicate<SnapshotEntryProto> fits)
            throws IOException {
        StateReader reader = new StateReader(observer, highest);
        for (SnapshotEntryProto entry = next(in); ; entry = next(in)) {
            if (entry.hasEnd()) {
                reader.check(entry.getEnd());
                return reader.data;
            }
            if (fits.test(entry)) {
                reader.take(entry);
            } else {
                reader.data.clients.clear();
            }
        }
    }

    private static SnapshotEntryProto next(InputStream in) throws IOException {
        SnapshotEntryProto entry = SnapshotEntryProto.parseDelimitedFrom(in);
        if (entry == null) {
            throw new IOException("the snapshot is truncated");
        }
        return entry;
    }

    private void take(SnapshotEntryProto entry) throws IOException {
        switch (entry.getKindCase()) {
            case HEADER -> header(entry.getHeader());
            case NODE -> node(entry.getNode());
            case CLIENT -> client(entry.getClient());
            case STORE ->
                data.stores.put(entry.getStore().getNodeId(), entry.getStore().getStore());
            case ZONE ->
                data.setZone(entry.getZone().getNodeId(), entry.getZone().getZone());
            case SETTING -> data.settings.restore(entry.getSetting());
            case REVISION -> data.settings.restore(entry.getRevision());
            case OBLIGATION -> obligation(entry.getObligation());
            default -> throw new IOException("the snapshot has an entry of an unknown type");
        }
    }

    private void header(SnapshotHeaderProto header) throws IOException {
        if (header.getFormat() > StateImage.FORMAT || header.getLevel() > highest) {
            throw new NewerReleaseException("the snapshot was written by a newer release: format " + header.getFormat()
                    + ", level " + header.getLevel() + "; this release reads format " + StateImage.FORMAT
                    + " and level " + highest);
        }
        data.appliedIndex = header.getApplied();
        data.timeMillis = header.getTimeMillis();
        data.level = header.getLevel();
        data.digest = header.getDigest();
        data.lastConnectionNumber = header.getLastConnectionNumber();
    }

    private void node(NodeRecordProto proto) {
        NodeRef ref = new NodeRef(proto.getNodeId(), proto.getIncarnation());
        data.nodes.put(ref.id(), new NodeRecord(ref, proto.getInstance(), proto.getMinLevel(), proto.getMaxLevel()));
    }

    private void client(ClientRecordProto proto) throws InvalidProtocolBufferException {
        ClientRecord client = data.create(proto.getClientId());
        // the term of an inbox begins with its owner; it is 0 without an inbox
        client.ownedBy(
                new NodeRef(proto.getOwnerId(), proto.getOwnerIncarnation()),
                proto.getInbox().getTerm());
        client.epoch = proto.getEpoch();
        client.connectionId = proto.getConnectionId();
        client.connectionNumber = proto.getConnectionNumber();
        client.ownership = Ownership.decode(proto.getOwnership());
        client.lastConnect = LastConnect.of(proto.getLastConnect());
        client.claimReply = proto.getImported()
                ? new CommandReply.Imported(proto.getClaimedEpoch(), proto.getPreviousOwner(), proto.getImportedFrom())
                : new CommandReply.Claimed(
                        proto.getClaimedEpoch(),
                        proto.getPreviousOwner(),
                        proto.getSessionPresent(),
                        client.ownership.inheritedMillis(),
                        client.connectionNumber);
        client.lastNumber = proto.getLastNumber();
        client.lastReply = lastReply(proto);
        client.online = proto.getOnline();
        client.expirySeconds = proto.getExpirySeconds();
        client.maxQueue = proto.getMaxQueue();
        client.will = proto.hasWill() ? WireMessages.decode(proto.getWill()) : null;
        client.timeMillis = proto.getTimeMillis();
        if (proto.hasInbox()) {
            InboxPlaceProto inbox = proto.getInbox();
            data.place(
                    client,
                    new InboxPlace(
                            inbox.getId(),
                            inbox.getTerm(),
                            inbox.getConfiguration(),
                            inbox.getCopiesList(),
                            inbox.getDonorsList().stream()
                                    .map(donor -> new InboxPlace.Donor(donor.getNode(), donor.getUpTo()))
                                    .toList()));
        }
        data.subscriptions.join(client, CommandCodec.filters(proto.getSubscriptionsList()), true);
    }

    private static CommandReply lastReply(ClientRecordProto proto) {
        if (!proto.getLastGrants().isEmpty()) {
            List<Grant> grants = new ArrayList<>();
            for (ByteString.ByteIterator bytes = proto.getLastGrants().iterator(); bytes.hasNext(); ) {
                grants.add(GRANTS[bytes.nextByte()]);
            }
            return new CommandReply.Subscribed(grants, proto.getLastIndex(), proto.getSubscriptionsCount());
        }
        List<Boolean> existed = new ArrayList<>();
        for (ByteString.ByteIterator bytes = proto.getLastExisted().iterator(); bytes.hasNext(); ) {
            existed.add(bytes.nextByte() != 0);
        }
        return existed.isEmpty() ? null : new CommandReply.Unsubscribed(existed, proto.getSubscriptionsCount());
    }

    private void obligation(ObligationProto proto) {
        obligations++;
        data.obligations.restore(
                new Obligation(
                        proto.getId(),
                        proto.getNodeId(),
                        proto.getDueMillis(),
                        proto.getClientId(),
                        proto.getEpoch(),
                        proto.hasWill() ? WireMessages.decode(proto.getWill()) : null),
                proto.getPending());
    }

    private void check(SnapshotEndProto end) throws IOException {
        if (end.getClients() != data.clients.size() || end.getObligations() != obligations) {
            throw new IOException("the snapshot declares " + end.getClients() + " clients and " + end.getObligations()
                    + " obligations, but has " + data.clients.size() + " and " + obligations);
        }
    }
}
