package org.rmqtt.tools.init;

import static java.util.stream.Collectors.joining;
import static org.rmqtt.tools.init.Quoting.quote;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** The configuration files of each node. All nodes get the same secrets. */
final class NodeFiles {
    static final String API_FILE = "plugins/rmqtt-http-api.toml";
    private static final String TICKET_FILE = "ticket.secret";

    private final Setup setup;
    private final String token = secret(24);
    private final String clusterSecret = secret(24);
    private final String ticketSecret = secret(32);

    NodeFiles(Setup setup) {
        this.setup = setup;
    }

    static String secret(int bytes) {
        byte[] random = new byte[bytes];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /** The texts by relative path. */
    Map<String, String> of(int nodeId) {
        Map<String, String> files = new LinkedHashMap<>();
        files.put("rmqtt.toml", main(nodeId) + (setup.acmeUrl().isPresent() ? dashboard() : ""));
        files.put("plugins/rmqtt-acl.toml", """
                # [permission, who, action, topics]. The first matching rule decides; see docs/guides/access-rules.md.
                rules = [
                    ["allow", { user = %s }, "subscribe", ["$SYS/#"]],
                    # Mosquitto's bridges report their state on this topic.
                    ["allow", "all", "publish", ["$SYS/broker/connection/+/state"]],
                    ["deny", "all", "pubsub", ["$SYS/#"]],
                    # Every user may use all other topics.
                    ["allow", "all"],
                ]
                """.formatted(quote(setup.user())));
        files.put("plugins/rmqtt-auth-file.toml", """
                # On a listener that takes user names from client certificates, only the users in passwd need a password.
                allow_certificates = true
                """);
        files.put(API_FILE, """
                # The administrator's token for the dashboard and the HTTP API.
                http_bearer_token = "%s"
                """.formatted(token));
        files.put("plugins/rmqtt-session-storage.toml", """
                # The disk quota for sessions and messages; 0 for half of the file system. At the quota, publishers are refused.
                #storage.disk.max_size = "0"
                """);
        files.put("plugins/rmqtt-web-hook.toml", """
                # Where alarms go. Use a URL that notifies somebody; see docs/guides/monitoring.md.
                urls = [%s]
                rule.alarm_raised = [{ action = "raised" }]
                rule.alarm_cleared = [{ action = "cleared" }]
                """.formatted(quote(setup.alarmUrl())));
        setup.acmeUrl().ifPresent(url -> files.put("plugins/rmqtt-acme.toml", acme(url)));
        if (isCluster()) {
            files.put(
                    "plugins/rmqtt-cluster-raft.toml", """
                    # The same on all nodes. The secret gives both ports mutual TLS.
                    node_grpc_addrs = [%s]
                    raft_peer_addrs = [%s]
                    secret = "%s"
                    """.formatted(addresses(5363), addresses(6003), clusterSecret));
        }
        files.put(TICKET_FILE, ticketSecret + "\n");
        return files;
    }

    private String acme(String url) {
        return """
                # The CA connects to port 80 of these hosts. Any node can answer; see docs/reference/acme.md.
                hosts = [%s]
                directory = %s
                accept_terms = true
                file = %s
                """.formatted(
                setup.hosts().stream().map(Quoting::quote).collect(joining(", ")), quote(url), quote(acmeFile()));
    }

    private Path acmeFile() {
        return setup.installDir().resolve(Setup.ACME_FILE);
    }

    private String dashboard() {
        return """

                # The dashboard and the HTTP API use HTTPS. Set http.laddr to reach them from other machines.
                http.cert = %1$s
                http.key = %1$s
                #http.laddr = "0.0.0.0:6060"
                """.formatted(quote(acmeFile()));
    }

    private boolean isCluster() {
        return !setup.nodes().isEmpty();
    }

    private String main(int nodeId) {
        Optional<Path> acme = setup.acmeUrl().map(any -> acmeFile());
        String plugins = (isCluster() ? ", \"rmqtt-cluster-raft\"" : "") + (acme.isPresent() ? ", \"rmqtt-acme\"" : "");
        return """
                # Changes apply while the broker runs. docs/reference/configuration-reference.md lists all keys.
                node.id = %s
                # rmqtt-auth-file checks passwords against the file passwd. Add a device with: rmqttd user add NAME
                # To choose a password, or while the broker is stopped: rmqttd passwd FILE USER
                plugins.default_startups = ["rmqtt-auth-file", "rmqtt-web-hook"%s]
                # A full store refuses publishers. With this key, it first deletes the sessions that have been offline longest,
                # with their messages, but none that has been offline for less than this.
                %smqtt.store_full.session_expiry_interval = "2h"

                # Every listener has these values, unless it sets its own.
                listener.defaults.allow_anonymous = false
                # A user cannot take over the session of another user.
                listener.defaults.session_takeover = "refuse"
                # Raise this for many clients behind one address.
                listener.defaults.max_connections_per_address = 1000
                # Slows down a client that publishes faster; 0 for no limit.
                #listener.defaults.max_publishes_per_second = 0
                # The files are reloaded when they change.
                listener.defaults.cert = %s
                listener.defaults.key = %s
                %s# TLS sessions survive a restart. Protect this file like a private key.
                listener.defaults.ticket_secret_file = %s

                listener.tls.external.addr = "0.0.0.0:8883"

                # WebSocket over TLS.
                #listener.wss.external.addr = "0.0.0.0:8443"
                """.formatted(
                        nodeId,
                        plugins,
                        setup.evictsSessions() ? "" : "#",
                        quote(acme.or(setup::cert).orElse(setup.installDir().resolve("server.pem"))),
                        quote(acme.or(setup::key).orElse(setup.installDir().resolve("server.key"))),
                        acme.or(setup::cert).isEmpty() ? ecdsa() : "",
                        quote(setup.installDir().resolve(TICKET_FILE)));
    }

    private String ecdsa() {
        return """
                # Clients that support ECDSA get this faster certificate. Replace or remove it when you replace cert.
                listener.defaults.ecdsa_cert = %s
                listener.defaults.ecdsa_key = %s
                """.formatted(
                        quote(setup.installDir().resolve(Setup.ECDSA_FILE)),
                        quote(setup.installDir().resolve(Setup.ECDSA_KEY_FILE)));
    }

    private String addresses(int port) {
        return IntStream.range(0, setup.nodes().size())
                .mapToObj(
                        i -> quote((i + 1) + "@" + setup.nodes().get(i).replaceFirst("^(.*:.*)$", "[$1]") + ":" + port))
                .collect(joining(", "));
    }
}
