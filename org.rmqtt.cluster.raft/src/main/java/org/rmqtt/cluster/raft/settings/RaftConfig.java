package org.rmqtt.cluster.raft.settings;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-cluster-raft.toml}. What is said to restart the Raft server keeps clients and sessions. */
@ObjectClassDefinition(
        name = "RMQTT cluster on Raft",
        description = "Raft cluster. An invalid value is rejected and the previous configuration stays in effect.")
@MoreKeys(
        checks = RaftStartCheck.class,
        withoutEffect = {
            @MoreKeys.NoEffect(
                    names = "verify_addr",
                    why = "a peer address that does not resolve is logged and retried"),
            @MoreKeys.NoEffect(
                    names = {"raft.grpc_reuseaddr", "raft.grpc_reuseport"},
                    why = "Ratis sets the socket options of the Raft port"),
            @MoreKeys.NoEffect(names = "raft.batch_append", why = "queued log entries are always appended together"),
            @MoreKeys.NoEffect(
                    names = "raft.max_uncommitted_size",
                    why = "raft.grpc_concurrency_limit limits the uncommitted log entries"),
            @MoreKeys.NoEffect(
                    names = "raft.max_committed_size_per_ready",
                    why = "Ratis applies committed log entries one at a time")
        })
public @interface RaftConfig {
    /** Threads. */
    @AttributeDefinition(
            name = "Worker threads",
            description = "Number of threads in each thread pool of the Raft server. Sets the Ratis properties "
                    + "`raft.server.threadpool.*.size`, `raft.grpc.server.async.request.thread.pool.size`, "
                    + "`raft.grpc.server.worker-group.size` and `raft.grpc.client.worker-group.size` (at most 2).")
    @Takes(from = "1", to = "256", change = "Raft restarts")
    int worker__threads() default 6;

    /** Tag. */
    @AttributeDefinition(
            name = "Message type",
            description = "Tag that all nodes of a cluster must share. Nodes with a different value are rejected.")
    @Takes(from = "0", to = "65535")
    int message__type() default 198;

    /** Address book. */
    @AttributeDefinition(
            name = "Node addresses",
            description = "Inter-node address of every node, each as `id@host:port`. Nodes send each other messages "
                    + "on this port. It binds beyond loopback only with TLS, `secret` or `insecure`.")
    @Takes
    String[] node__grpc__addrs() default {};

    /** Read by the core. */
    @AttributeDefinition(
            name = "Inter-node batch size",
            description = "Maximum number of items in one frame between nodes.")
    @Takes(from = "1", to = "65535")
    int node__grpc__batch__size() default 128;

    /** Window. */
    @AttributeDefinition(
            name = "Inter-node frames in flight",
            description = "Maximum number of unacknowledged frames on one lane to another node. There is one lane for"
                    + " each event loop.")
    @Takes(from = "1", to = "65535")
    int node__grpc__client__concurrency__limit() default 128;

    /** Deadline. */
    @AttributeDefinition(
            name = "Inter-node timeout",
            description = "Timeout for connecting to another node and for its response to a request.")
    @Takes(value = Takes.Form.DURATION, from = "1ms", to = "1h")
    String node__grpc__client__timeout() default "60s";

    /** Peers. */
    @AttributeDefinition(
            name = "Raft peers",
            description = "Raft address of every node, each as `id@host:port`. Editing the list at run time changes "
                    + "the cluster membership. At startup, an added or missing node is only logged.")
    @Takes
    String[] raft__peer__addrs() default {};

    /** Bind address. */
    @AttributeDefinition(
            name = "Raft bind address",
            description = "Address that the Raft server listens on, as `host:port`. If empty, this node's entry in "
                    + "`raft_peer_addrs` is used. It binds beyond loopback only with TLS, `secret` or `insecure`.")
    @Takes(value = Takes.Form.ADDRESS, change = "Raft restarts")
    String laddr() default "";

    /** Preferred leader. */
    @AttributeDefinition(
            name = "Preferred leader",
            description = "Id of the node that should be the leader while it is healthy; 0 for no preference. It must"
                    + " be listed in `raft_peer_addrs`. The preference works through election priority and never "
                    + "forms a second cluster.")
    @Takes(from = "0", to = "2147483647")
    int leader__id() default 0;

    /** Read by the core. */
    @AttributeDefinition(
            name = "Session takeover timeout",
            description = "How long a CONNECT waits for a session that another node owns, and how long a leaving node"
                    + " waits for the other nodes.")
    @Takes(value = Takes.Form.DURATION, from = "1ms", to = "1h")
    String try__lock__timeout() default "10s";

    /** In flight. */
    @AttributeDefinition(
            name = "Commands in flight",
            description = "Maximum number of this node's commands that are in flight to the Raft log. At this number,"
                    + " or at three times as many commands without an outcome, further commands are queued and "
                    + "then submitted together.")
    @Takes(from = "1", to = "100000")
    int task__exec__queue__workers() default 500;

    /** Waiting. */
    @AttributeDefinition(
            name = "Queued commands",
            description = "Maximum number of queued commands. On the leader, this includes the commands of other "
                    + "nodes. Further commands are rejected as busy.")
    @Takes(from = "1", to = "10000000")
    int task__exec__queue__max() default 100_000;

    /** Snapshots. */
    @AttributeDefinition(
            name = "Snapshot compression",
            description = "Compression algorithm for Raft snapshots. Every node can read all of them.")
    @Takes(words = {"zstd", "lz4", "zlib", "snappy", "none"})
    String compression() default "zstd";

    /** Health. */
    @AttributeDefinition(
            name = "Exit when unavailable",
            description = "Whether the process exits after `health.max_continuous_unavailable_count` consecutive "
                    + "failed health checks.")
    @Takes
    boolean health_exit__on__node__unavailable() default false;

    /** Health. */
    @AttributeDefinition(
            name = "Exit code",
            description = "Exit code of the process after failed health checks. The operating system uses only the "
                    + "lowest 8 bits.")
    @Takes(from = "-128", to = "255")
    int health_exit__code() default -1;

    /** Health. */
    @AttributeDefinition(
            name = "Failed health checks before exit",
            description = "Number of consecutive failed health checks after which the process exits, if "
                    + "`health.exit_on_node_unavailable` is set. A check fails if the Raft server has failed, or "
                    + "if the node has lost its leader and cannot reach a quorum.")
    @Takes(from = "1", to = "1000000")
    int health_max__continuous__unavailable__count() default 2;

    /** Health. */
    @AttributeDefinition(name = "Health check interval", description = "Interval between health checks.")
    @Takes(value = Takes.Form.DURATION, from = "100ms", to = "1h")
    String health_unavailable__check__interval() default "2s";

    /** Deadline of a command. */
    @AttributeDefinition(
            name = "Raft timeout",
            description = "Timeout for a command and for a request between Raft servers. It also limits how long "
                    + "SUBACK waits when `subscribe_ack` is `all`; that limit changes without a Raft restart. "
                    + "Sets the Ratis properties `raft.server.rpc.request.timeout` and "
                    + "`raft.server.read.timeout`.")
    @Takes(value = Takes.Form.DURATION, from = "100ms", to = "10m", change = "Raft restarts")
    String raft_grpc__timeout() default "6s";

    /** Outstanding. */
    @AttributeDefinition(
            name = "Log entries in flight",
            description = "Maximum number of log entries that the leader has in flight. Sets the Ratis property "
                    + "`raft.server.write.element-limit`.")
    @Takes(from = "1", to = "65535", change = "Raft restarts")
    int raft_grpc__concurrency__limit() default 200;

    /** Largest message. */
    @AttributeDefinition(
            name = "Maximum Raft message size",
            description = "Maximum size of a message between Raft servers. Sets the Ratis property "
                    + "`raft.grpc.message.size.max`. Snapshots are sent in chunks of 128 KB.")
    @Takes(value = Takes.Form.SIZE, from = "8MB", to = "1GB", change = "Raft restarts")
    String raft_grpc__message__size() default "64MB";

    /** Breaker. */
    @AttributeDefinition(
            name = "Circuit breaker threshold",
            description = "Number of consecutive failed submissions that opens the circuit breaker. While it is open,"
                    + " all commands fail immediately.")
    @Takes(from = "1", to = "1000000")
    int raft_grpc__breaker__threshold() default 5;

    /** Breaker. */
    @AttributeDefinition(
            name = "Circuit breaker retry interval",
            description = "How long the circuit breaker stays open before commands are submitted again.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "1h")
    String raft_grpc__breaker__retry__interval() default "2500ms";

    /** Group commit. */
    @AttributeDefinition(
            name = "Proposal batch size",
            description =
                    "Maximum number of commands in a batch. Up to 16 batches from each node share one log " + "entry.")
    @Takes(from = "1", to = "10000")
    int raft_proposal__batch__size() default 60;

    /** Upper bound. */
    @AttributeDefinition(
            name = "Proposal batch timeout",
            description = "Upper bound on the time that a command waits for its batch to fill. Commands wait only "
                    + "under load, and for at most four commit latencies. It also bounds the leader's wait for the "
                    + "batches of other nodes, which is at most 50 ms. 0 sends commands immediately.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "1m")
    String raft_proposal__batch__timeout() default "200ms";

    /** Snapshots. */
    @AttributeDefinition(
            name = "Snapshot interval",
            description = "Interval between Raft snapshots. A snapshot is taken only if the state has changed.")
    @Takes(value = Takes.Form.DURATION, from = "1s", to = "30d")
    String raft_snapshot__interval() default "600s";

    /** Snapshots. */
    @AttributeDefinition(
            name = "Log entries between snapshots",
            description = "Number of log entries after which a snapshot is taken, in addition to "
                    + "`raft.snapshot_interval`.")
    @Takes(from = "100", to = "1000000000")
    int raft_snapshot__entries() default 100_000;

    /** Tick. */
    @AttributeDefinition(
            name = "Tick length",
            description = "Length of one tick, the unit of the election and heartbeat settings.")
    @Takes(value = Takes.Form.DURATION, from = "10ms", to = "1m", change = "Raft restarts")
    String raft_heartbeat() default "100ms";

    /** Ticks. */
    @AttributeDefinition(
            name = "Election ticks",
            description = "Election timeout in ticks. A follower that does not hear from a leader starts an election "
                    + "after a random time between this value and twice this value. Sets the Ratis properties "
                    + "`raft.server.rpc.timeout.min` and `.max`, and `raft.server.rpc.first-election.timeout.min`"
                    + " and `.max`.")
    @Takes(from = "2", to = "10000", change = "Raft restarts")
    int raft_election__tick() default 10;

    /** Ticks. */
    @AttributeDefinition(
            name = "Heartbeat ticks",
            description = "Validated but has no effect; must be less than `raft.election_tick`. Ratis sends "
                    + "heartbeats at half the minimum election timeout. A value that differs from this is logged.")
    @Takes(from = "1", to = "10000", change = "")
    int raft_heartbeat__tick() default 5;

    /** Append size. */
    @AttributeDefinition(
            name = "Maximum append size",
            description = "Maximum size of one append request, in bytes. Either 0, which means 4.5 MB, or a value "
                    + "from 4259840 to half of `raft.grpc_message_size`. Sets the Ratis property "
                    + "`raft.server.log.appender.buffer.byte-limit`.")
    @Takes(from = "0", to = "2147483647", change = "Raft restarts")
    int raft_max__size__per__msg() default 0;

    /** Appends. */
    @AttributeDefinition(
            name = "Appends in flight",
            description = "Maximum number of append requests in flight to one follower. Sets the Ratis property "
                    + "`raft.grpc.server.leader.outstanding.appends.max`.")
    @Takes(from = "1", to = "65535", change = "Raft restarts")
    int raft_max__inflight__msgs() default 256;

    /** Always on. */
    @AttributeDefinition(
            name = "Check quorum",
            description = "Has no effect: a Ratis leader always checks its quorum. The value false is logged.")
    @Takes(change = "")
    boolean raft_check__quorum() default true;

    /** Pre-vote. */
    @AttributeDefinition(
            name = "Pre-vote",
            description = "Whether a node runs a pre-vote before it starts an election. Sets the Ratis property "
                    + "`raft.server.leaderelection.pre-vote`.")
    @Takes(change = "Raft restarts")
    boolean raft_pre__vote() default true;

    /** Ticks. */
    @AttributeDefinition(
            name = "Minimum election ticks",
            description = "Minimum election timeout in ticks. 0 means `raft.election_tick`.")
    @Takes(from = "0", to = "10000", change = "Raft restarts")
    int raft_min__election__tick() default 0;

    /** Ticks. */
    @AttributeDefinition(
            name = "Maximum election ticks",
            description = "Maximum election timeout in ticks. 0 means twice `raft.election_tick`.")
    @Takes(from = "0", to = "20000", change = "Raft restarts")
    int raft_max__election__tick() default 0;

    /** Reads. */
    @AttributeDefinition(
            name = "Read mode",
            description = "How linearizable reads are confirmed: `Safe` asks a quorum, `LeaseBased` trusts the "
                    + "leader's lease. Sets the Ratis property `raft.server.read.leader.lease.enabled`.")
    @Takes(
            words = {"Safe", "LeaseBased"},
            change = "Raft restarts")
    String raft_read__only__option() default "Safe";

    /** No counterpart. */
    @AttributeDefinition(
            name = "Skip commit broadcasts",
            description = "Has no effect: Ratis does not broadcast commits. The value true is logged.")
    @Takes(change = "")
    boolean raft_skip__bcast__commit() default false;

    /** Priority. */
    @AttributeDefinition(
            name = "Election priority",
            description = "Priority of this node in leader elections. `leader_id` takes precedence.")
    @Takes(from = "0", to = "9999")
    int raft_priority() default 0;

    /** Read by the core. */
    @AttributeDefinition(
            name = "Node down timeout",
            description = "How long a node can be unresponsive before it is considered down. It also limits how long "
                    + "publishers to clean sessions on that node wait. Nodes exchange heartbeats five times "
                    + "within this timeout, and at least once per second.")
    @Takes(value = Takes.Form.DURATION, from = "500ms", to = "1h")
    String node__down__timeout() default "5s";

    /** Read by the core. */
    @AttributeDefinition(
            name = "Connections without a quorum",
            description = "What a node without a quorum does with its client connections: `keep` leaves them open, "
                    + "`close` closes them.")
    @Takes(words = {"keep", "close"})
    String on__isolation() default "keep";

    /** Read by the core. */
    @AttributeDefinition(
            name = "Clients when the plug-in stops",
            description =
                    "What happens when this plug-in has been stopped for `stop_grace_period`. With `drain`, the node "
                            + "disconnects and refuses clients. With `keep`, it becomes a standalone broker with its clients, "
                            + "and what it acknowledges no longer reaches the cluster's subscribers.")
    @Takes(words = {"keep", "drain"})
    String on__stop() default "drain";

    /** Read by the core. */
    @AttributeDefinition(
            name = "Grace period of a stopped plug-in",
            description =
                    "How long the node stays a member after this plug-in is stopped, before `on_stop` applies. Its "
                            + "clients stay connected meanwhile, and their QoS 1 and 2 messages wait.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "24h")
    String stop__grace__period() default "5m";

    /** Read by the core. */
    @AttributeDefinition(
            name = "Replicas",
            description = "Number of nodes that store each persistent session owned by this node.")
    @Takes(from = "2", to = "7")
    int replicas() default 2;

    /** Read by the core. */
    @AttributeDefinition(
            name = "Minimum replicas",
            description = "Number of replicas that must have synced a message to disk before it is acknowledged. Must"
                    + " not exceed `replicas`. It is capped at the number of cluster members.")
    @Takes(from = "1", to = "7")
    int min__replicas() default 2;

    /** Read by the core. */
    @AttributeDefinition(
            name = "Bulk transfer rate",
            description = "Maximum bytes per second that this node sends to move sessions, fill replicas and repair"
                    + " retained messages. These transfers also slow down when they delay other traffic.")
    @Takes(value = Takes.Form.SIZE, from = "256KB", to = "100GB")
    String bulk__transfer__rate() default "1GB";

    /** Read by the core. */
    @AttributeDefinition(
            name = "Backfill rate",
            description = "Maximum bytes per second at which this node copies the backlogs of its sessions to new"
                    + " replicas while no client waits for them.")
    @Takes(value = Takes.Form.SIZE, from = "256KB", to = "1GB")
    String backfill__rate() default "32MB";

    /** Read by the core. */
    @AttributeDefinition(
            name = "SUBACK mode",
            description = "Which nodes must know a subscription before SUBACK is sent: `local` for this node only, "
                    + "`all` for every live node.")
    @Takes(words = {"local", "all"})
    String subscribe__ack() default "all";

    /** Storage. */
    @AttributeDefinition(
            name = "Raft storage directory",
            description = "Directory for the Raft log, the vote and snapshots. If empty, `raft` in the data directory"
                    + " is used. Changing it on a running node moves the files.")
    @Takes(change = "Raft restarts")
    String storage_dir() default "";

    /** TLS. */
    @AttributeDefinition(
            name = "TLS certificate",
            description = "PEM file with this node's certificate. Together with `tls.key` and `tls.trusted`, it "
                    + "enables mutual TLS on the inter-node port and the Raft port. Set all three or none.")
    @Takes(change = "rebuilds both")
    String tls_certificate() default "";

    /** TLS. */
    @AttributeDefinition(name = "TLS private key", description = "PEM file with the private key for `tls.certificate`.")
    @Takes(change = "rebuilds both")
    String tls_key() default "";

    /** TLS. */
    @AttributeDefinition(
            name = "Trusted CA certificates",
            description = "PEM file with the CA certificates that issue the certificates of the nodes.")
    @Takes(change = "rebuilds both")
    String tls_trusted() default "";

    /** Secret. */
    @AttributeDefinition(
            name = "Shared secret",
            description = "Shared secret with which nodes authenticate each other. It must be the same on all nodes. "
                    + "With discovery, or beyond loopback without `tls.certificate` and `insecure`, it enables mutual "
                    + "TLS on both ports, and needs at least 16 characters.",
            type = AttributeType.PASSWORD)
    @Takes(change = "rebuilds both")
    String secret() default "";

    /** Secondary secret. */
    @AttributeDefinition(
            name = "Secondary secret",
            description = "A second secret that this node accepts from other nodes, so that `secret` can be "
                    + "rotated one node at a time.",
            type = AttributeType.PASSWORD)
    @Takes(change = "rebuilds both")
    String secondary__secret() default "";

    /** Explicitly open. */
    @AttributeDefinition(
            name = "Insecure",
            description = "Allows the inter-node port and the Raft port to bind beyond loopback without TLS or "
                    + "authentication. Use it only on a network that nobody but the nodes can reach.")
    @Takes(change = "rebuilds both")
    boolean insecure() default false;

    /** By hand. */
    @AttributeDefinition(
            name = "Bootstrap with a majority",
            description = "Allows a majority of the listed nodes to form the first cluster without waiting for the "
                    + "rest. Set it manually, once, on one node.")
    @Takes
    boolean bootstrap__majority() default false;

    /** Discovery seeds. */
    @AttributeDefinition(
            name = "Discovery seeds",
            description = "DNS names or addresses at which other nodes are found, each as `host` or `host:port`. A "
                    + "name may resolve to many nodes. If this is set, `node_grpc_addrs` and `raft_peer_addrs` "
                    + "are ignored, and `secret` is required.")
    @Takes
    String[] discovery_seeds() default {};

    /** Expected nodes. */
    @AttributeDefinition(
            name = "Expected nodes",
            description = "Number of nodes that found a new cluster. With 0, this node only joins an existing cluster.")
    @Takes(from = "0", to = "64")
    int discovery_expect() default 3;

    /** Discovery host. */
    @AttributeDefinition(
            name = "Discovery host",
            description = "Host that both ports bind and that this node advertises. If empty, the ports bind all "
                    + "interfaces, and the node advertises the address through which it reaches the seeds.")
    @Takes(change = "rebuilds both")
    String discovery_host() default "";

    /** Discovery node port. */
    @AttributeDefinition(
            name = "Discovery node port",
            description = "Inter-node port with discovery, and the default port of a seed.")
    @Takes(from = "1", to = "65535", change = "rebuilds both")
    int discovery_node__port() default 5363;

    /** Discovery Raft port. */
    @AttributeDefinition(name = "Discovery Raft port", description = "Raft port with discovery.")
    @Takes(from = "1", to = "65535", change = "Raft restarts")
    int discovery_raft__port() default 6003;

    /** Remove unreachable nodes after. */
    @AttributeDefinition(
            name = "Remove unreachable nodes after",
            description = "With discovery, a member that is unreachable for this long is removed; 0 for never. The "
                    + "cluster does not shrink below `discovery.expect`, `replicas` or three members, unless"
                    + " `discovery.expect` and `min_replicas` are 1. A removed"
                    + " node rejoins when it returns.")
    @Takes(value = Takes.Form.DURATION, from = "0s", to = "8760h")
    String discovery_remove__after() default "1m";

    /** Maximum voters. */
    @AttributeDefinition(
            name = "Maximum voters",
            description = "Members beyond this number serve clients but do not vote; at least 3. With 0, all listed"
                    + " nodes vote. With 0 and discovery, 2 × `replicas` - 1 nodes vote, and at least 5 if "
                    + "`discovery.expect` is 5 or more.")
    @Takes(from = "0", to = "15")
    int max__voters() default 0;
}
