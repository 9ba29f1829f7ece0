package org.rmqtt.itest.arch;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.itest.fixture.BrokerProcess;

/** The valid files that {@link ValidationTrials} begin with, and the values that they try. No value names another host. */
final class TrialValues {
    private static final List<Object> STRINGS = List.of("", " ", "localhost", "a/#/b", "http://", "${%");
    private static final String NODES = "node_grpc_addrs = ['1@127.0.0.1:2']\n";
    private static final List<String> REDIS = List.of(
            "",
            "storage.type = 'redis'\n",
            "storage.type = 'redis-cluster'\nstorage.redis-cluster.urls = ['redis://127.0.0.1:1']\n");

    private static final Map<String, List<String>> VALID = Map.ofEntries(
            Map.entry("rmqtt-acl", List.of("rules = [['allow', 'all']]\n")),
            Map.entry(
                    "rmqtt-acme",
                    List.of("hosts = ['localhost']\naccept_terms = true\ndirectory = 'https://127.0.0.1:1/'\n")),
            Map.entry("rmqtt-auth-file", List.of("password_file = 'passwd'\n[[listeners]]\nnames = ['tcp.a']\n")),
            Map.entry("rmqtt-auth-http", List.of("http_auth_req.url = 'http://127.0.0.1:1/'\n")),
            Map.entry("rmqtt-auth-jwt", List.of("hmac_secret = '" + "s".repeat(32) + "'\n")),
            Map.entry("rmqtt-auth-ldap", List.of("url = 'ldap://127.0.0.1:1'\nbase_dn = 'dc=a'\n")),
            Map.entry(
                    "rmqtt-auth-sql",
                    List.of("url = 'jdbc:postgresql://127.0.0.1:1/a'\nauth_query = 'select ${username}'\n")),
            Map.entry("rmqtt-auto-subscription", List.of("[[subscribes]]\ntopic_filter = 'a'\nqos = 1\n")),
            Map.entry("rmqtt-cluster-broadcast", List.of(NODES)),
            Map.entry("rmqtt-cluster-raft", List.of(NODES + "raft_peer_addrs = ['1@127.0.0.1:3']\n")),
            Map.entry("rmqtt-message-storage", REDIS),
            Map.entry(
                    "rmqtt-oidc",
                    List.of(
                            "issuer = 'https://127.0.0.1:1'\nclient_id = 'a'\nclient_secret = 'b'\ngroups.read = ['c']\n")),
            Map.entry("rmqtt-session-storage", REDIS),
            Map.entry("rmqtt-queue", List.of("""
                            [[queues]]
                            name = 'a'
                            topic_filter = 'a'
                            [[queues]]
                            name = 'localhost'
                            topic_filter = 'b'
                            """)),
            Map.entry("rmqtt-tenants", List.of("attribute = 't'\n[[tenants]]\nname = 'a'\n")),
            Map.entry(
                    "rmqtt-topic-rewrite",
                    List.of("[[rules]]\naction = 'all'\nsource_topic_filter = 'a'\ndest_topic = 'b'\n")),
            Map.entry("rmqtt-web-hook", List.of("urls = ['http://127.0.0.1:1/']\n")));

    /** A key of each family, by how its regular expression begins. */
    private static final Map<String, String> MEMBERS = Map.of(
            "(http_headers|", "http_auth_req.headers.x-a",
            "validate_claims\\.", "validate_claims.iss");

    private TrialValues() {}

    /** For a bridge, the example of its shipped file. */
    static List<String> validFiles(String plugin) throws IOException {
        if (!plugin.matches("rmqtt-(bridge-(in|e)gress-.*|republish|link)")) {
            return VALID.getOrDefault(plugin, List.of("# defaults\n"));
        }
        return List.of(Files.readString(BrokerProcess.root().resolve("config/plugins/" + plugin + ".toml"))
                .replace("enable = false", "enable = true")
                .replaceAll("(?m)^#(?=\\w)", "")
                .replaceAll("(?m)^#.*\\n", ""));
    }

    /** The key in the first table of each list. */
    static String path(DeclaredKey key) {
        String name = key.name();
        if (name.startsWith("rule\\.")) {
            return name.endsWith(")")
                    ? "rule.alarm_raised"
                    : "rule.message_publish.0." + name.replaceFirst(".*\\.", "");
        }
        return MEMBERS.entrySet().stream()
                .filter(family -> name.startsWith(family.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(name.replace("#", "0").replace("*", "x"));
    }

    static List<Object> of(DeclaredKey key) {
        ValueType type = key.type();
        if (type instanceof ValueType.Flag) {
            return List.of("", "x", true, false);
        } else if (type instanceof ValueType.Whole range) {
            return List.of("", range.min() - 1L, range.min(), range.max(), range.max() + 1L);
        } else if (type instanceof ValueType.Limit limit) {
            return List.of("", limit.min() - 1L, limit.min(), Long.MAX_VALUE);
        } else if (type instanceof ValueType.Decimal range) {
            return List.of("", range.min() - 1, range.min(), range.max(), range.max() + 1);
        } else if (type instanceof ValueType.Duration range) {
            long below = ConfigValues.parseDuration(range.min()).toMillis() - 1;
            return List.of("", below + "ms", range.min(), range.max(), range.max() + "1ms");
        } else if (type instanceof ValueType.Size range) {
            long below = ConfigValues.parseSize(range.min()) - 1;
            return List.of("", 0, below, range.min(), range.max(), ConfigValues.parseSize(range.max()) + 1);
        } else if (type instanceof ValueType.OneOf choice) {
            return Stream.<Object>concat(Stream.of("", "x"), choice.words().stream())
                    .toList();
        } else if (type instanceof ValueType.Rate) {
            return List.of("", "x", "0,1ms", "2147483648,1d", "1,0");
        } else if (type instanceof ValueType.Address || type instanceof ValueType.SocketAddress) {
            return List.of("", "x", "127.0.0.1:0", "127.0.0.1:65535", "127.0.0.1:65536");
        }
        Stream<Object> strings = type instanceof ValueType.Url url
                ? Stream.concat(STRINGS.stream(), Stream.of(url.schemes().get(0) + "://u:%@127.0.0.1:1"))
                : STRINGS.stream();
        return key.isList()
                ? Stream.<Object>concat(Stream.of("", List.of()), strings.map(List::of))
                        .toList()
                : strings.toList();
    }
}
