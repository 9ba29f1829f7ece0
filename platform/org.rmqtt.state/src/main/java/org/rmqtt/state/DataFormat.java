package org.rmqtt.state;

import java.util.List;

/**
 * Every stored and wire format, with the level from which a node may write it. An update stays at its level until it is finalized, so
 * each release from {@link BrokerState#ROLLBACK_LEVEL} on must read everything up to its own level.
 *
 * <p>{@code DataFormatsIT} fails when a definition no longer matches its fingerprint. If the previous release reads the new form, or safely
 * ignores it, replace the fingerprint. Otherwise add a row with a higher level, and write that form only from that level on.
 */
public enum DataFormat {
    COMMANDS(
            BrokerState.FIRST_LEVEL,
            "6356b9f9",
            "command.proto",
            "message.proto",
            "CommandCodec",
            "SubscribeWriter",
            "WireMessages"),
    RAFT_LOG(BrokerState.FIRST_LEVEL, "99e1b671", "server/Batch", "CommitMark", "disk/LogCheck"),
    SNAPSHOTS(BrokerState.FIRST_LEVEL, "fb531545", "snapshot.proto", "StateImage", "SnapshotFile", "Compression"),
    CLUSTER_IDENTITY(BrokerState.FIRST_LEVEL, "5185078b", "IdentityFile", "Greeting"),
    RAFT_REQUESTS(
            BrokerState.FIRST_LEVEL,
            "ceebee1a",
            "membership/Change",
            "raft/membership/Membership",
            "Forwarding",
            "EarlyElection",
            "RestartTurn"),
    NODE_PORT(
            BrokerState.FIRST_LEVEL,
            "556db2ee",
            "wire/peer.proto",
            "grpc/Hello",
            "PeerCalls",
            "Detours",
            "JoinHeartbeat",
            "DiskReports",
            "Witnesses"),
    OPERATOR_QUERIES(BrokerState.FIRST_LEVEL, "349a5aba", "NodeQueries", "shell/AllNodes", "DriftWatch"),
    BROADCAST_CLUSTER(BrokerState.FIRST_LEVEL, "3e48f80f", "broadcast.proto"),
    CONSOLE_PASSWORD(BrokerState.FIRST_LEVEL, "3ef2267a", "ConsolePassword"),
    METRICS_HISTORY(BrokerState.FIRST_LEVEL, "e7904171", "HistoryFile"),
    JOURNAL_RECORDS(BrokerState.KEEPS_INBOXES, "ed60b743", "kept.proto", "stored.proto", "WireEntries"),
    JOURNAL_FILES(
            BrokerState.KEEPS_INBOXES, "3dd82b55", "disk/Header", "EntryWriter", "EntrySums", "SyncMark", "RedisPlace"),
    STORE_EXPORT(BrokerState.KEEPS_INBOXES, "0986f198", "StoreTool", "BackupCommand"),
    BRIDGE_QUEUES(BrokerState.KEEPS_INBOXES, "9149ae43", "bridge/Envelope"),
    BANS(BrokerState.KEEPS_INBOXES, "2c061d38", "BanFile"),
    TOKENS_AUDIT_LOG_AND_ALARMS(BrokerState.KEEPS_INBOXES, "be72cd4e", "http/Tokens", "RecentRows"),
    ACCOUNTS_AND_LOGINS(
            BrokerState.KEEPS_INBOXES,
            "99d5f272",
            "login/Account",
            "login/Accounts",
            "login/Login",
            "login/LoginStore",
            "login/Replication"),
    CLUSTER_CONFIGURATION(BrokerState.SHARES_SETTINGS, "a7d96eb7", "cluster/Applier", "ClusterConfigSync"),
    NODE_ID_AND_DISCOVERY(
            BrokerState.SHARES_SETTINGS, "e1a752f4", "AutomaticNodeId", "DiscoveryFile", "discovery/Announcement"),
    UPLOADED_JARS(BrokerState.SHARES_SETTINGS, "06e2336e", "JarStore", "JarReceiver", "JarEndpoints"),
    BRIDGE_POSITIONS(BrokerState.SHARES_SETTINGS, "a9a9d7f4", "SubscriptionFile", "PositionLog"),
    OVERRIDES(BrokerState.BACKFILLS, "1f10ef42", "load/Overrides", "StateFile", "LegacyOverrides"),
    USERS(BrokerState.BACKFILLS, "4bd842ce", "auth/file/PasswordFile", "UserOverrides"),
    REVOCATION_LISTS(BrokerState.BACKFILLS, "2c7f21a7", "CrlHistoryFile"),
    ACME_STATE(BrokerState.BACKFILLS, "466d3c5e", "AcmeState", "AccountKey", "acme/StateStore", "acme/PeerExchange"),
    REQUIRED_PLUGINS(BrokerState.BACKFILLS, "56e75671", "RequiredPlugins"),
    WORK_QUEUES(BrokerState.BACKFILLS, "663e0a8a", "queue/Frame", "queue/Envelope"),
    RECEIPTS(BrokerState.BACKFILLS, "f3a5778c", "storage/Receipts"),
    FILES_THAT_EARLIER_RELEASES_IGNORE(
            BrokerState.BACKFILLS, "8b7aad87", "DeploymentStore", "LevelFile", "BundleStore"),
    SEGMENT_INDEXES(BrokerState.BACKFILLS, "1d36cd2e", "IndexFile", "IndexWriter", "RecordSummary"),
    SHARED_BACKLOGS(
            BrokerState.BACKFILLS_SHARED, "86836669", "KeptCheckpointProto.shared_up_to", "BackfillProto.release"),
    ZONES(
            BrokerState.HAS_ZONES,
            "bb5e5b82",
            "CommandProto.set_zone",
            "SetZoneProto.zone",
            "NodeUpProto.zone",
            "SnapshotEntryProto.zone",
            "NodeZoneProto.node_id",
            "NodeZoneProto.zone");

    private final int level;
    private final String fingerprint;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> definitions;

    DataFormat(int level, String fingerprint, String... definitions) {
        this.level = level;
        this.fingerprint = fingerprint;
        this.definitions = List.of(definitions);
    }

    /** The lowest level that has this format. */
    public int level() {
        return level;
    }

    /** A checksum of the definitions. */
    public String fingerprint() {
        return fingerprint;
    }

    /** Protobuf files, classes that read and write the format, and single fields as {@code Message.field}, which then do not count for their file. */
    public List<String> definitions() {
        return definitions;
    }
}
