package org.rmqtt.state;

import java.util.List;

/**
 * Every stored and wire format, with the level from which a node may write it. An update stays at its level until it is finalized, so
 * each release from {@link BrokerState#ROLLBACK_LEVEL} on must read everything up to its own level.
 *
 * <p>A format is pinned by the fingerprint of its Protobuf schema, by samples of its bytes, or by both. The samples of {@code RAFT_LOG} are
 * in {@code cnf/formats/raft-log}, and the {@code @FormatSample} test of each names the classes that write it.
 *
 * <p>A test fails when a fingerprint or a sample no longer matches. If the previous release reads the new form, or safely ignores it,
 * replace the fingerprint or the sample. Otherwise add a row with a higher level, and write that form only from that level on.
 */
public enum DataFormat {
    COMMANDS(BrokerState.FIRST_LEVEL, "bb4db196", "command.proto", "message.proto"),
    RAFT_LOG(BrokerState.FIRST_LEVEL),
    SNAPSHOTS(BrokerState.FIRST_LEVEL, "e139f0c1", "snapshot.proto"),
    CLUSTER_IDENTITY(BrokerState.FIRST_LEVEL),
    RAFT_REQUESTS(BrokerState.FIRST_LEVEL),
    NODE_PORT(BrokerState.FIRST_LEVEL, "b2376c08", "wire/peer.proto"),
    OPERATOR_QUERIES(BrokerState.FIRST_LEVEL),
    BROADCAST_CLUSTER(BrokerState.FIRST_LEVEL, "6a4e23c7", "broadcast.proto"),
    METRICS_HISTORY(BrokerState.FIRST_LEVEL),
    JOURNAL_RECORDS(BrokerState.KEEPS_INBOXES, "e3234831", "kept.proto", "stored.proto"),
    JOURNAL_FILES(BrokerState.KEEPS_INBOXES),
    STORE_EXPORT(BrokerState.KEEPS_INBOXES),
    BRIDGE_QUEUES(BrokerState.KEEPS_INBOXES),
    BANS(BrokerState.KEEPS_INBOXES),
    TOKENS_AUDIT_LOG_AND_ALARMS(BrokerState.KEEPS_INBOXES),
    ACCOUNTS_AND_LOGINS(BrokerState.KEEPS_INBOXES),
    CLUSTER_CONFIGURATION(BrokerState.SHARES_SETTINGS),
    NODE_ID_AND_DISCOVERY(BrokerState.SHARES_SETTINGS),
    UPLOADED_JARS(BrokerState.SHARES_SETTINGS),
    BRIDGE_POSITIONS(BrokerState.SHARES_SETTINGS),
    OVERRIDES(BrokerState.BACKFILLS),
    USERS(BrokerState.BACKFILLS),
    REVOCATION_LISTS(BrokerState.BACKFILLS),
    ACME_STATE(BrokerState.BACKFILLS),
    REQUIRED_PLUGINS(BrokerState.BACKFILLS),
    WORK_QUEUES(BrokerState.BACKFILLS),
    RECEIPTS(BrokerState.BACKFILLS),
    FILES_THAT_EARLIER_RELEASES_IGNORE(BrokerState.BACKFILLS),
    SEGMENT_INDEXES(BrokerState.BACKFILLS),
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
            "NodeZoneProto.zone"),
    CLOCK_OFFSET(BrokerState.HAS_CLOCK_OFFSET);

    private final int level;
    private final String fingerprint;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> definitions;

    /** A format without a Protobuf schema. */
    DataFormat(int level) {
        this(level, "");
    }

    DataFormat(int level, String fingerprint, String... definitions) {
        this.level = level;
        this.fingerprint = fingerprint;
        this.definitions = List.of(definitions);
    }

    /** The lowest level that has this format. */
    public int level() {
        return level;
    }

    /** A checksum of the definitions, or an empty string if there are none. */
    public String fingerprint() {
        return fingerprint;
    }

    /** Protobuf files, and single fields as {@code Message.field}, which then do not count for their file. */
    public List<String> definitions() {
        return definitions;
    }
}
