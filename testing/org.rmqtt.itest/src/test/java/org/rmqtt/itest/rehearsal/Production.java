package org.rmqtt.itest.rehearsal;

import com.google.gson.Gson;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The credentials and settings that an operator adds to the shipped files, following the production checklist. */
final class Production {
    static final String RAFT = "rmqtt-cluster-raft";
    static final String HTTP_API = "rmqtt-http-api";
    static final String SYS_TOPIC = "rmqtt-sys-topic";
    static final String BRIDGE = "rmqtt-bridge-egress-mqtt";
    static final String QUEUE = "rmqtt-queue";
    /** All credentials contain this, so that the logs can be searched for them. */
    static final String MARKER = "confidential";

    static final String TOKEN = MARKER + "-api-token";
    static final String PASSWORD = MARKER + "-password";
    static final List<String> TENANTS = List.of("acme", "globex");
    static final int MAX_SESSIONS = 2000;

    static final Map<String, String> LISTENERS = Map.of(
            "http.laddr", "'0.0.0.0:6060'",
            "http.cert", "'/etc/rmqtt-tls/tls.crt'",
            "http.key", "'/etc/rmqtt-tls/tls.key'",
            "listener.tls.external.cert", "'/etc/rmqtt-tls/tls.crt'",
            "listener.tls.external.key", "'/etc/rmqtt-tls/tls.key'",
            "listener.tcp.external.allow_anonymous", "false",
            "listener.tls.external.allow_anonymous", "false",
            "listener.ws.external.allow_anonymous", "false",
            "listener.wss.external.allow_anonymous", "false");

    /** The fleet's consumers read the first queue. Each other one gets messages from only one step. */
    static final List<Map<String, Object>> QUEUES = List.of(
            Map.of(
                    "name",
                    "jobs",
                    "tenant",
                    "acme",
                    "topic_filter",
                    "data/#",
                    "ack_timeout",
                    "5s",
                    "max_deliveries",
                    50),
            Map.of("name", "strict", "tenant", "globex", "topic_filter", "strict/#", "max_deliveries", 1),
            Map.of("name", "outage", "tenant", "globex", "topic_filter", "outage/#", "retry_delay", "0s"));

    /** The keys of {@code rmqtt.toml} for which the Helm chart has no value. */
    final Map<String, String> general = new TreeMap<>(
            Map.of("console.password", quote(PASSWORD), "mqtt.max_sessions", Integer.toString(MAX_SESSIONS)));

    /** The content of each plug-in's file, except the cluster's. */
    final Map<String, String> plugins = new TreeMap<>();

    String secret = MARKER + "-cluster-secret";
    String secondarySecret = "";

    Production(String remoteBroker) {
        plugins.put(HTTP_API, "metrics_sample_interval = '1s'\nmessage_expiry_interval = '0'\n");
        plugins.put(SYS_TOPIC, "publish_interval = '1m'\n");
        plugins.put("rmqtt-auth-file", "password_file = '/var/lib/rmqtt/passwd'\n");
        plugins.put("rmqtt-tenants", "username_separator = '@'\n");
        plugins.put("rmqtt-acl", "rules = [['deny', 'all', 'pubsub', ['vault/#']], ['allow', 'all']]\n");
        plugins.put(BRIDGE, """
                [[bridges]]
                enable = true
                name = "plant"
                server = "tcp://%s:1883"
                # As the rollback check advises. A variable cannot set the key of a table.
                expiry_interval = "0"
                queue = { max_messages = 2147483647, max_size = "1000GB", max_age = "49640d" }
                dead_letters = { max_messages = 2147483647, max_size = "1000GB", max_age = "49640d" }
                [[bridges.entries]]
                local.topic_filter = "$tenant/acme/data/#"
                remote.topic = "data/bridged"
                """.formatted(remoteBroker));
    }

    void addQueues() {
        StringBuilder toml = new StringBuilder();
        for (Map<String, Object> queue : QUEUES) {
            toml.append("[[queues]]\n");
            new TreeMap<>(queue).forEach((key, value) -> toml.append(key + " = " + quote(value) + "\n"));
        }
        plugins.put(QUEUE, toml.toString());
    }

    static String user(String tenant) {
        return "device@" + tenant;
    }

    /** A string or a list in TOML, or any value in JSON. */
    static String quote(Object value) {
        return new Gson().toJson(value);
    }

    /** A TOML file with top-level keys added or replaced. */
    static String withKeys(String toml, Map<String, String> keys) {
        String text = toml;
        for (Map.Entry<String, String> key : keys.entrySet()) {
            text = key.getKey() + " = " + key.getValue() + "\n"
                    + text.replaceFirst("(?m)^" + Pattern.quote(key.getKey()) + " *= *(\\[[^]]*]|.*)", "");
        }
        return text;
    }
}
