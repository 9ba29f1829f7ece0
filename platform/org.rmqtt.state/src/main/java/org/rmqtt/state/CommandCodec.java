package org.rmqtt.state;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.ClaimProto;
import org.rmqtt.wire.ClientProto;
import org.rmqtt.wire.CommandProto;
import org.rmqtt.wire.ConfigureProto;
import org.rmqtt.wire.DisconnectedProto;
import org.rmqtt.wire.DoneProto;
import org.rmqtt.wire.FilterProto;
import org.rmqtt.wire.GiveUpProto;
import org.rmqtt.wire.ImportProto;
import org.rmqtt.wire.InboxProto;
import org.rmqtt.wire.KeepProto;
import org.rmqtt.wire.NodeGoneProto;
import org.rmqtt.wire.NodeLeftProto;
import org.rmqtt.wire.NodeRefProto;
import org.rmqtt.wire.NodeUpProto;
import org.rmqtt.wire.PromoteProto;
import org.rmqtt.wire.SetLevelProto;
import org.rmqtt.wire.SetZoneProto;
import org.rmqtt.wire.SettingChangeProto;
import org.rmqtt.wire.SubscribeProto;
import org.rmqtt.wire.UnsubscribeProto;
import org.rmqtt.wire.codec.WireMessages;

/** Commands as bytes of the log, command.proto. */
public final class CommandCodec {
    private CommandCodec() {}

    /**
     * A command as it is in the log.
     *
     * @param instance the process that submitted it
     * @param submit the number of the submit in that process
     */
    public record Entry(Command command, long instance, long submit) {}

    /** The bytes of an entry. */
    public static byte[] encode(Entry entry) {
        return switch (entry.command()) {
            case Command.Subscribe c -> SubscribeWriter.write(entry, c);
            case Command.Claim c -> bytes(header(entry).setClaim(claim(c)));
            case Command.Unsubscribe c -> bytes(header(entry).setUnsubscribe(unsubscribe(c)));
            case Command.Disconnected c -> bytes(header(entry).setDisconnected(disconnected(c)));
            case Command.Terminated c -> bytes(header(entry).setTerminated(client(c)));
            case Command.Expired c -> bytes(header(entry).setExpired(client(c)));
            case Command.Done c ->
                bytes(header(entry).setDone(DoneProto.newBuilder().setObligationId(c.obligationId())));
            case Command.Import c -> bytes(header(entry).setImport(imports(c)));
            case Command.Keep c ->
                bytes(header(entry)
                        .setKeep(KeepProto.newBuilder()
                                .addAllCopies(refs(c.copies()))
                                .addAllInboxes(inboxes(c.inboxes()))));
            case Command.Promote c ->
                bytes(header(entry)
                        .setPromote(PromoteProto.newBuilder().setTo(c.to()).addAllInboxes(inboxes(c.inboxes()))));
            case Command.NodeUp c -> bytes(header(entry).setNodeId(c.nodeId()).setNodeUp(nodeUp(c)));
            case Command.SetZone c ->
                bytes(header(entry).setSetZone(SetZoneProto.newBuilder().setZone(c.zone())));
            case Command.NodeDown c ->
                bytes(header(entry)
                        .setNodeDown(NodeGoneProto.newBuilder()
                                .setNodeId(c.node().id())
                                .setIncarnation(c.node().incarnation())));
            case Command.NodeLeft c -> {
                CommandProto.Builder proto = header(entry);
                origin(proto, c.node());
                yield bytes(proto.setNodeLeft(NodeLeftProto.newBuilder().setDetach(c.detach())));
            }
            case Command.Configure c -> bytes(header(entry).setConfigure(encode(c)));
            case Command.GiveUp c ->
                bytes(header(entry).setGiveUp(GiveUpProto.newBuilder().addAllNodes(c.nodes())));
            case Command.SetLevel c ->
                bytes(header(entry).setSetLevel(SetLevelProto.newBuilder().setLevel(c.level())));
        };
    }

    private static CommandProto.Builder header(Entry entry) {
        CommandProto.Builder proto =
                CommandProto.newBuilder().setInstance(entry.instance()).setSubmit(entry.submit());
        if (entry.command() instanceof Command.FromNode fromNode) {
            origin(proto, fromNode.origin());
        }
        if (entry.command() instanceof Command.Timed timed) {
            proto.setTimeMillis(timed.timeMillis());
        }
        return proto;
    }

    private static byte[] bytes(CommandProto.Builder proto) {
        return proto.build().toByteArray();
    }

    private static UnsubscribeProto.Builder unsubscribe(Command.Unsubscribe c) {
        return UnsubscribeProto.newBuilder()
                .setClientId(c.clientId())
                .setEpoch(c.epoch())
                .setNumber(c.number())
                .addAllFilters(c.filters());
    }

    private static DisconnectedProto.Builder disconnected(Command.Disconnected c) {
        return DisconnectedProto.newBuilder()
                .setClientId(c.clientId())
                .setEpoch(c.epoch())
                .setExpirySeconds(c.expirySeconds())
                .setSendWill(c.sendWill());
    }

    private static NodeUpProto.Builder nodeUp(Command.NodeUp c) {
        return NodeUpProto.newBuilder()
                .setInstance(c.instance())
                .setMinLevel(c.minLevel())
                .setMaxLevel(c.maxLevel())
                .setStore(c.store())
                .setZone(c.zone());
    }

    private static List<NodeRefProto> refs(List<NodeRef> nodes) {
        return nodes.stream()
                .map(each -> NodeRefProto.newBuilder()
                        .setNodeId(each.id())
                        .setIncarnation(each.incarnation())
                        .build())
                .toList();
    }

    private static List<InboxProto> inboxes(List<Command.Inbox> inboxes) {
        return inboxes.stream()
                .map(each -> InboxProto.newBuilder()
                        .setClientId(each.clientId())
                        .setConfiguration(each.configuration())
                        .setBackfillUpTo(each.backfillUpTo())
                        .build())
                .toList();
    }

    private static void origin(CommandProto.Builder proto, NodeRef node) {
        proto.setNodeId(node.id()).setIncarnation(node.incarnation());
    }

    private static ClientProto client(Command.ForClient command) {
        return ClientProto.newBuilder()
                .setClientId(command.clientId())
                .setEpoch(command.epoch())
                .build();
    }

    private static ClaimProto claim(Command.Claim command) {
        ClaimProto.Builder proto = ClaimProto.newBuilder()
                .setClientId(command.clientId())
                .setConnectionId(command.connectionId())
                .setCleanStart(command.cleanStart())
                .setExpirySeconds(command.expirySeconds())
                .setMaxQueue(command.maxQueue())
                .addAllSilent(command.silent())
                .setSeenIndex(command.seenIndex())
                .setConnectionNumber(command.connectionNumber())
                .setIdentity(command.claimant().identity())
                .setTakeoverValue(command.claimant().takeover().ordinal());
        if (command.will() != null) {
            proto.setWill(WireMessages.encode(command.will()));
        }
        if (command.lastConnect().isKnown()) {
            proto.setLastConnect(command.lastConnect().proto());
        }
        return proto.build();
    }

    private static ImportProto imports(Command.Import command) {
        ImportProto.Builder proto = ImportProto.newBuilder()
                .setClientId(command.clientId())
                .setConnectionId(command.connectionId())
                .setOnline(command.online())
                .setSinceMillis(command.sinceMillis())
                .setExpirySeconds(command.expirySeconds())
                .setWillDueMillis(command.willDueMillis())
                .setReturning(command.returning())
                .setConnectionNumber(command.connectionNumber())
                .setMaxQueue(command.maxQueue());
        if (command.will() != null) {
            proto.setWill(WireMessages.encode(command.will()));
        }
        if (!command.ownership().equals(Ownership.NONE)) {
            proto.setOwnership(command.ownership().encode());
        }
        if (command.lastConnect().isKnown()) {
            proto.setLastConnect(command.lastConnect().proto());
        }
        command.filters().forEach(each -> proto.addFilters(WireMessages.encode(each.filter(), each.options())));
        return proto.build();
    }

    /**
     * The entry of some bytes.
     *
     * @throws InvalidProtocolBufferException if they are none, or of a kind that this release does not know
     */
    public static Entry decode(byte[] bytes) throws InvalidProtocolBufferException {
        Entry subscribe = SubscribeReader.read(bytes);
        return subscribe == null ? decode(CommandProto.parseFrom(bytes)) : subscribe;
    }

    /** The entry of any command. */
    static Entry decode(CommandProto proto) throws InvalidProtocolBufferException {
        NodeRef origin = new NodeRef(proto.getNodeId(), proto.getIncarnation());
        long time = proto.getTimeMillis();
        Command command = switch (proto.getKindCase()) {
            case CLAIM -> claim(proto.getClaim(), origin, time);
            case SUBSCRIBE -> subscribe(proto.getSubscribe(), origin);
            case UNSUBSCRIBE -> unsubscribe(proto.getUnsubscribe(), origin);
            case DISCONNECTED -> disconnected(proto.getDisconnected(), origin, time);
            case TERMINATED ->
                new Command.Terminated(
                        origin,
                        proto.getTerminated().getClientId(),
                        proto.getTerminated().getEpoch(),
                        time);
            case EXPIRED ->
                new Command.Expired(
                        origin,
                        proto.getExpired().getClientId(),
                        proto.getExpired().getEpoch(),
                        time);
            case DONE -> new Command.Done(origin, proto.getDone().getObligationId());
            case NODE_UP -> nodeUp(proto.getNodeUp(), origin.id(), time);
            case NODE_DOWN ->
                new Command.NodeDown(
                        new NodeRef(
                                proto.getNodeDown().getNodeId(),
                                proto.getNodeDown().getIncarnation()),
                        time);
            case NODE_LEFT -> new Command.NodeLeft(origin, proto.getNodeLeft().getDetach(), time);
            case SET_LEVEL -> new Command.SetLevel(proto.getSetLevel().getLevel());
            case IMPORT -> imports(proto.getImport(), origin, time);
            case KEEP ->
                new Command.Keep(
                        origin,
                        proto.getKeep().getCopiesList().stream()
                                .map(each -> new NodeRef(each.getNodeId(), each.getIncarnation()))
                                .toList(),
                        inboxesOf(proto.getKeep().getInboxesList()));
            case PROMOTE ->
                new Command.Promote(
                        origin,
                        proto.getPromote().getTo(),
                        inboxesOf(proto.getPromote().getInboxesList()));
            case GIVE_UP -> new Command.GiveUp(List.copyOf(proto.getGiveUp().getNodesList()), time);
            case CONFIGURE -> configure(proto.getConfigure(), time);
            case SET_ZONE -> new Command.SetZone(origin, proto.getSetZone().getZone());
            case KIND_NOT_SET -> throw new InvalidProtocolBufferException("unknown command type");
        };
        return new Entry(command, proto.getInstance(), proto.getSubmit());
    }

    private static Command claim(ClaimProto proto, NodeRef origin, long time) {
        return new Command.Claim(
                origin,
                proto.getClientId(),
                proto.getConnectionId(),
                proto.getCleanStart(),
                proto.getExpirySeconds(),
                proto.hasWill() ? WireMessages.decode(proto.getWill()) : null,
                proto.getMaxQueue(),
                time,
                List.copyOf(proto.getSilentList()),
                new Claimant(proto.getIdentity(), Claimant.Takeover.values()[proto.getTakeoverValue()]),
                proto.getSeenIndex(),
                LastConnect.of(proto.getLastConnect()),
                proto.getConnectionNumber());
    }

    private static List<Command.Inbox> inboxesOf(List<InboxProto> protos) {
        return protos.stream()
                .map(each -> new Command.Inbox(each.getClientId(), each.getConfiguration(), each.getBackfillUpTo()))
                .toList();
    }

    private static Command subscribe(SubscribeProto proto, NodeRef origin) throws InvalidProtocolBufferException {
        return new Command.Subscribe(
                origin,
                proto.getClientId(),
                proto.getEpoch(),
                proto.getNumber(),
                filters(proto.getFiltersList()),
                proto.getReport());
    }

    private static Command unsubscribe(UnsubscribeProto proto, NodeRef origin) {
        return new Command.Unsubscribe(
                origin, proto.getClientId(), proto.getEpoch(), proto.getNumber(), List.copyOf(proto.getFiltersList()));
    }

    private static Command disconnected(DisconnectedProto proto, NodeRef origin, long time) {
        return new Command.Disconnected(
                origin, proto.getClientId(), proto.getEpoch(), proto.getExpirySeconds(), proto.getSendWill(), time);
    }

    private static Command nodeUp(NodeUpProto proto, long nodeId, long time) {
        return new Command.NodeUp(
                nodeId,
                proto.getInstance(),
                proto.getMinLevel(),
                proto.getMaxLevel(),
                time,
                proto.getStore(),
                proto.getZone());
    }

    private static Command imports(ImportProto proto, NodeRef origin, long time) throws InvalidProtocolBufferException {
        return new Command.Import(
                origin,
                proto.getClientId(),
                proto.getConnectionId(),
                proto.getOnline(),
                proto.getSinceMillis(),
                proto.getExpirySeconds(),
                proto.hasWill() ? WireMessages.decode(proto.getWill()) : null,
                proto.getWillDueMillis(),
                filters(proto.getFiltersList()),
                proto.getReturning(),
                proto.getMaxQueue(),
                time,
                Ownership.decode(proto.getOwnership()),
                LastConnect.of(proto.getLastConnect()),
                proto.getConnectionNumber());
    }

    static List<Command.Filter> filters(List<FilterProto> protos) throws InvalidProtocolBufferException {
        List<Command.Filter> filters = new ArrayList<>(protos.size());
        for (FilterProto proto : protos) {
            filters.add(filter(proto.getText(), proto.getOptions(), proto.getSubscriptionId()));
        }
        return filters;
    }

    static Command.Filter filter(String text, int options, int subscriptionId) throws InvalidProtocolBufferException {
        return new Command.Filter(
                WireMessages.filter(text, options)
                        .orElseThrow(() -> new InvalidProtocolBufferException("invalid topic filter: " + text)),
                WireMessages.options(options, subscriptionId));
    }

    static ConfigureProto encode(Command.Configure command) {
        ConfigureProto.Builder proto =
                ConfigureProto.newBuilder().setId(command.id()).setAuthor(command.author());
        for (SettingsLog.Change change : command.changes()) {
            SettingChangeProto.Builder each = proto.addChangesBuilder().setKey(change.key());
            Optional.ofNullable(change.before()).ifPresent(each::setBefore);
            Optional.ofNullable(change.after()).ifPresent(each::setAfter);
        }
        return proto.build();
    }

    static Command.Configure configure(ConfigureProto proto, long time) {
        List<SettingsLog.Change> changes = proto.getChangesList().stream()
                .map(each -> new SettingsLog.Change(
                        each.getKey(),
                        each.hasBefore() ? each.getBefore() : null,
                        each.hasAfter() ? each.getAfter() : null))
                .toList();
        return new Command.Configure(proto.getId(), proto.getAuthor(), changes, time);
    }
}
