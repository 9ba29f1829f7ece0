package org.rmqtt.cluster.raft.settings;

import static org.rmqtt.api.config.ConfigValues.parseDuration;
import static org.rmqtt.api.config.ConfigValues.parseSize;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.rmqtt.api.cluster.ClusterTerms;
import org.rmqtt.api.cluster.PeerNetworkFactory.Security;
import org.rmqtt.api.cluster.Peers;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.api.tls.SecretTls;

/** Makes settings of a configuration whose single values are checked, or says what does not go together. */
public final class SettingsReader {
    /** What the plug-in's properties are read with. */
    public static final Settings CHECK = new Settings("org.rmqtt.cluster.raft");

    private SettingsReader() {}

    /**
     * Checks everything.
     *
     * @throws IllegalArgumentException naming PID, key, value and what is allowed
     */
    public static RaftSettings read(RaftConfig config, long nodeId, Path data) {
        return read(config, nodeId, data, false);
    }

    /** Like {@link #read}, but the Raft port's host name need not resolve here, and is looked up only if the result depends on it. */
    static void validate(Map<String, Object> properties, long nodeId) {
        RaftSettings settings = read(CHECK.as(RaftConfig.class, properties), nodeId, Path.of(""), true);
        String bind = settings.raft().bind();
        CHECK.read("laddr", bind, () -> new ValueType.Address().convert(bind));
    }

    private static RaftSettings read(RaftConfig config, long nodeId, Path data, boolean isDryRun) {
        DiscoverySettings discovery = discovery(config);
        Peers raftPeers = new Peers(Map.of());
        Peers nodes = raftPeers;
        if (discovery == null) {
            raftPeers = peers("raft_peer_addrs", config.raft__peer__addrs());
            nodes = peers("node_grpc_addrs", config.node__grpc__addrs());
            requireListed("raft_peer_addrs", raftPeers, nodeId);
            requireListed("node_grpc_addrs", nodes, nodeId);
            for (Long id : raftPeers.addresses().keySet()) {
                requireListed("node_grpc_addrs", nodes, id);
            }
        }
        String own = discovery == null ? raftPeers.addresses().get(nodeId) : discovery.bind(discovery.raftPort());
        String bind = config.laddr().isEmpty() ? own : config.laddr();
        Security security =
                withSecondarySecret(security(config, bind, discovery != null, isDryRun), config.secondary__secret());
        CHECK.within("min_replicas", config.min__replicas(), 1, config.replicas());
        Duration timeout = parseDuration(config.raft_grpc__timeout());
        String storage = config.storage_dir();
        return new RaftSettings(
                nodeId,
                storage.isEmpty() ? data.resolve("raft") : data.resolve(storage),
                new RaftSettings.Network(
                        nodes,
                        config.message__type(),
                        parseDuration(config.node__grpc__client__timeout()),
                        config.node__grpc__client__concurrency__limit(),
                        security),
                membership(config, raftPeers, discovery != null),
                submit(config, timeout),
                raft(config, bind, timeout, security),
                snapshots(config),
                health(config),
                discovery);
    }

    private static DiscoverySettings discovery(RaftConfig config) {
        List<InetSocketAddress> seeds = CHECK.read(
                "discovery.seeds",
                String.join(" ", config.discovery_seeds()),
                () -> DiscoverySettings.seeds(List.of(config.discovery_seeds()), config.discovery_node__port()));
        return seeds.isEmpty()
                ? null
                : new DiscoverySettings(
                        seeds,
                        config.discovery_expect(),
                        config.discovery_host(),
                        config.discovery_node__port(),
                        config.discovery_raft__port(),
                        parseDuration(config.discovery_remove__after()),
                        minMembers(config));
    }

    /** A cluster shrinks below three members only if its settings accept a single node and a single replica. */
    private static int minMembers(RaftConfig config) {
        return config.discovery_expect() == 1 && config.min__replicas() == 1
                ? 1
                : Math.max(3, Math.max(config.discovery_expect(), config.replicas()));
    }

    /** The keys that concern the core. */
    public static ClusterTerms terms(RaftConfig config) {
        return new ClusterTerms(
                parseDuration(config.node__down__timeout()),
                config.on__isolation().equals("close"),
                config.subscribe__ack().equals("all"),
                parseDuration(config.raft_grpc__timeout()),
                parseDuration(config.try__lock__timeout()),
                config.node__grpc__batch__size(),
                config.node__grpc__client__concurrency__limit(),
                config.replicas(),
                config.min__replicas(),
                config.on__stop().equals("drain"),
                parseDuration(config.stop__grace__period()),
                parseSize(config.bulk__transfer__rate()),
                parseSize(config.backfill__rate()));
    }

    /** What the log should say about keys that mean something else here. */
    public static List<String> remarks(RaftConfig config) {
        List<String> remarks = new ArrayList<>();
        if (!config.raft_check__quorum()) {
            remarks.add("raft.check_quorum = false has no effect: a Ratis leader always checks its quorum");
        }
        if (config.raft_skip__bcast__commit()) {
            remarks.add("raft.skip_bcast_commit = true has no effect: Ratis does not broadcast commits");
        }
        int shortest = config.raft_min__election__tick() == 0
                ? config.raft_election__tick()
                : config.raft_min__election__tick();
        if (config.raft_heartbeat__tick() * 2 != shortest) {
            remarks.add("raft.heartbeat_tick = " + config.raft_heartbeat__tick()
                    + " has no effect: Ratis sends heartbeats at half the minimum election timeout, which is "
                    + shortest / 2.0
                    + " ticks");
        }
        return remarks;
    }

    private static Peers peers(String key, String[] value) {
        return CHECK.read(key, String.join(" ", value), () -> Peers.parse(value));
    }

    private static void requireListed(String key, Peers peers, long nodeId) {
        if (!peers.addresses().containsKey(nodeId)) {
            throw CHECK.bad(key, peers, "it must list node " + nodeId + " as " + nodeId + "@host:port");
        }
    }

    private static RaftSettings.Membership membership(RaftConfig config, Peers peers, boolean discovers) {
        int leader = config.leader__id();
        if (leader != 0 && !discovers && !peers.addresses().containsKey((long) leader)) {
            throw CHECK.bad("leader_id", leader, "it must be 0 or a node of raft_peer_addrs");
        }
        int automatic = discovers
                ? Math.max(config.discovery_expect() >= 5 ? 5 : 3, 2 * config.replicas() - 1)
                : Integer.MAX_VALUE;
        int voters = config.max__voters() == 0 ? automatic : config.max__voters();
        if (voters < 3) {
            throw CHECK.bad("max_voters", voters, "it must be 0 or at least 3");
        }
        return new RaftSettings.Membership(peers, leader, config.raft_priority(), config.bootstrap__majority(), voters);
    }

    private static RaftSettings.Submit submit(RaftConfig config, Duration timeout) {
        return new RaftSettings.Submit(
                config.task__exec__queue__workers(),
                config.task__exec__queue__max(),
                config.raft_proposal__batch__size(),
                parseDuration(config.raft_proposal__batch__timeout()),
                timeout,
                config.raft_grpc__breaker__threshold(),
                parseDuration(config.raft_grpc__breaker__retry__interval()));
    }

    private static RaftSettings.Raft raft(RaftConfig config, String bind, Duration timeout, Security security) {
        Duration tick = parseDuration(config.raft_heartbeat());
        int election = config.raft_election__tick();
        CHECK.within("raft.heartbeat_tick", config.raft_heartbeat__tick(), 1, election - 1);
        int least = config.raft_min__election__tick();
        int most = config.raft_max__election__tick();
        int shortest = least == 0 ? election : least;
        int longest = most == 0 ? Math.max(2 * election, shortest + 1) : most;
        if (longest <= shortest) {
            throw CHECK.bad(
                    "raft.max_election_tick",
                    most,
                    "it must be 0 or more than " + shortest + ", the minimum election timeout in ticks");
        }
        long messages = ConfigValues.parseSize(config.raft_grpc__message__size());
        int appends = config.raft_max__size__per__msg();
        if (appends != 0 && (appends < RaftSettings.LARGEST_COMMAND + 65_536 || appends > messages / 2)) {
            throw CHECK.bad(
                    "raft.max_size_per_msg",
                    appends,
                    "it must be 0, or from 4259840 (the maximum command size plus overhead) to half of"
                            + " raft.grpc_message_size");
        }
        return new RaftSettings.Raft(
                bind,
                config.worker__threads(),
                tick.multipliedBy(shortest),
                tick.multipliedBy(longest),
                timeout,
                config.raft_grpc__concurrency__limit(),
                messages,
                appends,
                config.raft_max__inflight__msgs(),
                config.raft_pre__vote(),
                config.raft_read__only__option().equals("LeaseBased"),
                security);
    }

    /** On loopback and with {@code insecure}, a secret does not enable TLS, which nodes of earlier releases would not accept. */
    private static Security security(RaftConfig config, String bind, boolean discovers, boolean isDryRun) {
        Security configured = Security.read(
                CHECK,
                config.tls_certificate(),
                config.tls_key(),
                config.tls_trusted(),
                config.secret(),
                config.insecure());
        boolean isExplicit = configured.certificate() != null || configured.insecure();
        boolean hasSecret = config.secret().length() >= SecretTls.MIN_LENGTH;
        if (discovers && (isExplicit || !hasSecret)) {
            throw CHECK.bad(
                    "discovery.seeds", String.join(" ", config.discovery_seeds()), DiscoverySettings.NEEDS_SECRET);
        }
        int secondary = config.secondary__secret().length();
        boolean isValidAnywhere = isExplicit || (hasSecret && (secondary == 0 || secondary >= SecretTls.MIN_LENGTH));
        boolean isLoopback = isDryRun && bind.matches("[^:]*[A-Za-z][^:]*:\\d+")
                ? !isValidAnywhere && ConfigValues.resolvesToLoopback(bind)
                : isLoopback(bind);
        if ((isLoopback && !discovers) || isExplicit) {
            return configured;
        }
        if (!hasSecret) {
            throw CHECK.bad(
                    "laddr",
                    bind,
                    "the Raft port would accept unauthenticated connections; add to rmqtt-cluster-raft.toml"
                            + " a secret of at least " + SecretTls.MIN_LENGTH
                            + " characters, or tls.certificate, tls.key and tls.trusted, or, for"
                            + " networks that only nodes can reach, insecure = true");
        }
        return new Security(null, null, null, config.secret(), false, true);
    }

    private static Security withSecondarySecret(Security security, String secondary) {
        if (secondary.isEmpty()) {
            return security;
        }
        if (security.secret() == null || (security.secretTls() && secondary.length() < SecretTls.MIN_LENGTH)) {
            throw CHECK.bad(
                    "secondary_secret",
                    "***",
                    "it requires secret, and at least " + SecretTls.MIN_LENGTH + " characters");
        }
        return new Security(
                security.certificate(),
                security.key(),
                security.trusted(),
                security.secret(),
                security.insecure(),
                security.secretTls(),
                secondary);
    }

    private static boolean isLoopback(String bind) {
        int colon = bind.lastIndexOf(':');
        if (colon < 1) {
            throw CHECK.bad("laddr", bind, "it must be host:port");
        }
        try {
            return InetAddress.getByName(bind.substring(0, colon).replaceAll("[\\[\\]]", ""))
                    .isLoopbackAddress();
        } catch (UnknownHostException e) {
            throw CHECK.bad("laddr", bind, "its host name cannot be resolved");
        }
    }

    private static RaftSettings.Snapshots snapshots(RaftConfig config) {
        return new RaftSettings.Snapshots(
                config.compression(), parseDuration(config.raft_snapshot__interval()), config.raft_snapshot__entries());
    }

    private static RaftSettings.Health health(RaftConfig config) {
        return new RaftSettings.Health(
                config.health_exit__on__node__unavailable(),
                config.health_exit__code(),
                config.health_max__continuous__unavailable__count(),
                parseDuration(config.health_unavailable__check__interval()));
    }
}
