package org.rmqtt.itest.swap;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.rmqtt.itest.fixture.BrokerProcess;

/**
 * How the soak configures a plug-in.
 *
 * @param bundle the symbolic name of the bundle to update; null for a part of the core
 * @param toml the plug-in's file
 * @param change a line for that file, in which {@code %d} becomes another number in each round, {@code %2$s} alternates between
 *     prefix and suffix, and {@code %3$b} between true and false; empty if the plug-in has no keys
 */
record SwapPlan(String bundle, String toml, String change) {
    private static final String FEED = "local.topic_filter = '" + NumberedTraffic.TOPIC + "'\n";

    /** The queue of a stopped bridge keeps growing, and would fill the storage quota. */
    private static final String QUEUE = "queue.max_messages = 20000\n";

    /**
     * The plans by plug-in name.
     *
     * @param http the URL of a server that accepts every POST
     * @param mqtt the address of another broker
     * @param dead the address of a server that closes every connection
     */
    static Map<String, SwapPlan> all(String http, String mqtt, String dead) throws IOException {
        String node = "node_grpc_addrs = ['1@127.0.0.1:" + BrokerProcess.freePort() + "']\n";
        String raft = node + "raft_peer_addrs = ['1@127.0.0.1:" + BrokerProcess.freePort() + "']\n"
                + "on_stop = 'keep'\nstop_grace_period = '0s'\n";
        Map<String, SwapPlan> plans = new TreeMap<>();
        plans.put("rmqtt-counter", new SwapPlan(null, "", ""));
        plans.put("rmqtt-retainer", new SwapPlan(null, "", "max_retained_messages = %d"));
        plans.put("rmqtt-shared-subscription", new SwapPlan(null, "", "sticky_cache_size = %d"));
        plans.put("rmqtt-topic-rewrite", new SwapPlan("org.rmqtt.topic", "", "priority = %d"));
        plans.put("rmqtt-p2p-messaging", new SwapPlan("org.rmqtt.topic", "", "mode = '%2$s'"));
        plans.put(
                "rmqtt-auto-subscription",
                new SwapPlan("org.rmqtt.topic", "", "subscribes = [{topic_filter = 'auto/%d', qos = 1}]"));
        plans.put("rmqtt-bridge-origin", new SwapPlan("org.rmqtt.bridge", "", "egress_marker = ':egress%d:'"));
        add(plans, "rmqtt-acl", "rules = [['allow', 'all']]", "priority = %d");
        add(
                plans,
                "rmqtt-acme",
                "hosts = ['localhost']\naccept_terms = true\nchallenge_addr = '127.0.0.1:0'\ndirectory = 'https://"
                        + dead + "/'",
                "retry_interval = '%ds'");
        add(plans, "rmqtt-auth-file", "", "priority = %d");
        add(plans, "rmqtt-auth-http", "http_auth_req.url = '" + http + "'", "priority = %d");
        add(plans, "rmqtt-auth-jwt", "hmac_secret = '" + "s".repeat(32) + "'", "priority = %d");
        add(plans, "rmqtt-auth-ldap", "url = 'ldap://" + dead + "'\nbase_dn = 'dc=soak'", "priority = %d");
        add(
                plans,
                "rmqtt-auth-sql",
                "url = 'jdbc:postgresql://" + dead
                        + "/soak'\nauth_query = 'select password_hash from users where name = ${username}'",
                "priority = %d");
        add(plans, "rmqtt-ban", "", "ban_time = '%ds'");
        add(plans, "rmqtt-flapping", "by_clientid.max_count = 100000", "max_track = %d000");
        add(plans, "rmqtt-cluster-broadcast", node, "queue.max_messages = %d000");
        add(plans, "rmqtt-cluster-raft", raft, "raft.snapshot_entries = %d000");
        add(plans, "rmqtt-http-api", "", "max_row_limit = %d");
        add(plans, "rmqtt-message-storage", "", "storage.ram.cache_max_count = %d");
        add(
                plans,
                "rmqtt-oidc",
                "issuer = '" + http + "'\nclient_id = 'a'\nclient_secret = 'b'\ngroups.read = ['c']",
                "timeout = '%dms'");
        add(plans, "rmqtt-opentelemetry", "endpoint = '" + http + "'\ninterval = '1s'", "timeout = '%dms'");
        add(
                plans,
                "rmqtt-queue",
                "[[queues]]\nname = 'soak'\nwhen_full = 'drop_oldest'\nmax_messages = 20000\ntopic_filter = '"
                        + NumberedTraffic.TOPIC + "'",
                "max_deliveries = %d");
        add(plans, "rmqtt-session-storage", "", "storage.disk.max_size = '%dMB'");
        add(plans, "rmqtt-session-storage-redis", "", "");
        add(plans, "rmqtt-sparkplug", "", "replace_death_timestamp = %3$b");
        add(plans, "rmqtt-sys-topic", "publish_interval = '1s'", "message_expiry_interval = '%ds'");
        add(plans, "rmqtt-tenants", "allow_without_tenant = true", "max_sessions = %d");
        add(
                plans,
                "rmqtt-web-hook",
                "urls = ['" + http + "']\nrule.message_publish = [{action = 'p'}]",
                "queue_capacity = %d");
        bridge(plans, "egress-mqtt", "server = '" + mqtt + "'", FEED + "remote.topic = 'out/%d'");
        bridge(plans, "ingress-mqtt", "server = '" + mqtt + "'", "remote.topic = 'in'\nlocal.topic = 'in/%d'");
        bridge(plans, "egress-kafka", "servers = '" + dead + "'", FEED + "remote.topic = 'out%d'");
        bridge(
                plans,
                "ingress-kafka",
                "servers = '" + dead + "'",
                "remote.topic = 'in'\nremote.group_id = 'soak'\nlocal.topic = 'in/%d'");
        bridge(plans, "egress-nats", "servers = 'nats://" + dead + "'", FEED + "remote.topic = 'out%d'");
        bridge(plans, "ingress-nats", "servers = 'nats://" + dead + "'", "remote.topic = 'in'\nlocal.topic = 'in/%d'");
        bridge(plans, "egress-pulsar", "servers = 'pulsar://" + dead + "'", FEED + "remote.topic = 'out%d'");
        bridge(
                plans,
                "ingress-pulsar",
                "servers = 'pulsar://" + dead + "'",
                "remote.topic = 'in'\nremote.subscription = 'soak'\nlocal.topic = 'in/%d'");
        bridge(
                plans,
                "egress-reductstore",
                "servers = 'http://" + dead + "'",
                FEED + "remote.bucket = 'soak'\nremote.entry = 'out%d'");
        String when = FEED + "local.when = 'payload > %d'\n";
        bridge(plans, "egress-sql", "url = 'jdbc:postgresql://" + dead + "/soak'", when);
        bridge(plans, "egress-http", "url = '" + http + "'", when);
        bridge(
                plans,
                "egress-influxdb",
                "url = '" + http + "'\ndatabase = 'soak'",
                when + "remote.fields.n = 'payload'");
        add(
                plans,
                "rmqtt-link",
                "[[grants]]\nname = 'in'\nusername = 'in'\nin = ['in']\n[[links]]\nname = 'soak'\nserver = '" + dead
                        + "'\n",
                "out = ['out/%d']");
        add(
                plans,
                "rmqtt-republish",
                "[[bridges]]\nenable = true\n" + QUEUE + "[[bridges.entries]]",
                when + "remote.topic = 'again'");
        return plans;
    }

    private static void add(Map<String, SwapPlan> plans, String name, String toml, String change) {
        plans.put(name, new SwapPlan("org." + name.replace('-', '.'), toml, change));
    }

    private static void bridge(Map<String, SwapPlan> plans, String kind, String server, String entry) {
        plans.put(
                "rmqtt-bridge-" + kind,
                new SwapPlan(
                        "org.rmqtt.bridge."
                                + kind.substring(kind.indexOf('-') + 1).replace("influxdb", "http"),
                        "[[bridges]]\nenable = true\nname = 'soak'\n" + (kind.startsWith("egress") ? QUEUE : "")
                                + server + "\n[[bridges.entries]]",
                        entry));
    }

    /** The plug-in's file in a round. */
    String file(int round) {
        return "# round " + round + "\n" + toml + "\n"
                + change.formatted(1000 + round, round % 2 == 0 ? "prefix" : "suffix", round % 2 == 0) + "\n";
    }
}
