package org.rmqtt.itest.secrets;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.ValueType;

/** Configuration files with a {@linkplain Markers#fill placeholder} in every place where a user can write a credential. */
final class CredentialPlaces {
    static final String API = "rmqtt-http-api";

    /** Independent of the broker's own list of secrets, which is what the test checks. */
    private static final Pattern CREDENTIAL = Pattern.compile(
            ".*(pass(word|phrase)?|secret|token|credentials?|api_?key|jwt|seed|nkey|auth\\.data|urls?|servers?|endpoint|crl)"
                    + "|.*(headers|params).*|bridges\\.#\\.properties\\..*");

    /** The servers that the broker sends a credential to before it gives up. Kafka's would need a real handshake. */
    static final List<String> CONTACTED = List.of(
            "crl",
            "hook",
            "hook-rule",
            "collector",
            "jwks",
            "auth",
            "auth-sql",
            "ldap",
            "redis",
            "egress-mqtt",
            "ingress-mqtt",
            "egress-nats",
            "ingress-nats",
            "egress-pulsar",
            "ingress-pulsar",
            "sql",
            "influxdb",
            "reductstore",
            "http");

    static final Map<String, String> MAIN = Map.of(
            "console.password", "'#{}'",
            "http.key_password", "'#{}'",
            "listener.tls.safe.key_password", "'#{}'",
            "listener.tls.safe.client_crl", "'http://u:#{crl}@@{crl}/a.crl?k=#{crl}'");

    private CredentialPlaces() {}

    static boolean mayHoldCredential(DeclaredKey key) {
        boolean isText = key.type() instanceof ValueType.Text || key.isList();
        return key.acts()
                && (key.type() instanceof ValueType.Url
                        || (isText && CREDENTIAL.matcher(key.name()).matches()));
    }

    /** By plug-in. */
    static Map<String, String> files(int nodePort, int raftPort) {
        Map<String, String> files = new TreeMap<>();
        String redis = """
                storage.redis.url = 'redis://u:#{redis}@@{redis}/'
                storage.redis-cluster.urls = ['redis://u:#{}@@{unused}/']
                """;
        String node = "node_grpc_addrs = ['1@127.0.0.1:" + nodePort + "']\nsecret = '#{}'\n";
        files.put("rmqtt-cluster-broadcast", node);
        files.put(
                "rmqtt-cluster-raft",
                node + "secondary_secret = '#{}'\nraft_peer_addrs = ['1@127.0.0.1:" + raftPort + "']\n");
        files.put("rmqtt-session-storage", redis);
        files.put("rmqtt-message-storage", redis + "storage.type = 'redis'\n");
        files.put(API, "http_bearer_token = '#{}'\n");
        files.put(
                "rmqtt-oidc",
                "issuer = 'https://127.0.0.1:1'\nclient_id = 'a'\nclient_secret = '#{}'\ngroups.read = ['c']\n");
        files.put("rmqtt-opentelemetry", """
                endpoint = 'http://@{collector}/v1'
                headers = ['x-key=#{collector}']
                interval = '1s'
                """);
        files.put("rmqtt-web-hook", """
                urls = ['http://u:#{hook}@@{hook}/a?k=#{hook}']
                hmac_secret = '#{}'
                rule.alarm_raised = [{action = 'a'}]
                rule.message_publish = [{action = 'a'}, {action = 'b', urls = ['http://u:#{hook-rule}@@{hook-rule}/?k=#{hook-rule}']}]
                """);
        addAuthentication(files);
        addBridges(files);
        return files;
    }

    private static void addAuthentication(Map<String, String> files) {
        files.put("rmqtt-acl", "rules = [['allow', {user = 'u', password = '#{}'}], ['allow', 'all']]\n");
        files.put(
                "rmqtt-auth-jwt",
                "hmac_secret = '#{}'\njwks = 'http://u:#{jwks}@@{jwks}/keys?k=#{jwks}'\nallow_any_audience = true\n");
        files.put("rmqtt-auth-http", """
                priority = 200
                deny_if_error = false
                tls.key_password = '#{}'
                http_auth_req.url = 'http://u:#{auth}@@{auth}/auth?k=#{auth}'
                http_auth_req.headers.x-key = '#{auth}'
                http_auth_req.params = {api_key = '#{auth}', user = '%u'}
                http_acl_req.url = 'http://u:#{acl}@@{acl}/acl?k=#{acl}'
                http_acl_req.headers.x-key = '#{acl}'
                http_acl_req.params = {api_key = '#{acl}', topic = '%t'}
                """);
        files.put("rmqtt-auth-sql", """
                url = 'jdbc:postgresql://@{auth-sql}/a?sslmode=disable&password=#{auth-sql}'
                username = 'u'
                password = '#{auth-sql}'
                auth_query = 'select password_hash from users where name = ${username}'
                """);
        files.put("rmqtt-auth-ldap", """
                url = 'ldap://@{ldap}'
                base_dn = 'dc=a'
                bind_dn = 'cn=u'
                bind_password = '#{ldap}'
                """);
    }

    private static void addBridges(Map<String, String> files) {
        String out = "local.topic_filter = 'fixed'\n";
        String in = "remote.topic = 'in'\nlocal.topic = 'in'\n";
        files.put(
                "rmqtt-link",
                "[[links]]\nenable = false\nname = 'a'\nin = ['in']\nserver = 'ws://@{}/mqtt?k=#{}'\nusername = 'u'\npassword = '#{}'\nclient_key_password = '#{}'\n");
        for (String direction : List.of("egress", "ingress")) {
            String entry = direction.equals("egress") ? out + "remote.topic = 'out'\n" : in;
            String mqtt = direction + "-mqtt";
            files.put(
                    "rmqtt-bridge-" + mqtt,
                    bridge(
                                    mqtt,
                                    true,
                                    "server = '@{}'\nusername = 'u'\npassword = '#{}'\nclient_key_password = '#{}'",
                                    entry)
                            + bridge(mqtt, false, "server = 'ws://@{}/mqtt?k=#{}'", entry));
            String nats = direction + "-nats";
            files.put(
                    "rmqtt-bridge-" + nats,
                    bridge(nats, true, "servers = 'nats://u:#{}@@{}'\nclient_key_password = '#{}'", entry)
                            + bridge(nats, true, "servers = '@{}'\nauth = {username = 'u', password = '#{}'}", entry)
                            + bridge(nats, true, "servers = '@{}'\nauth.token = '#{}'", entry)
                            + bridge(nats, true, "servers = '#{}@@{}'", entry)
                            + bridge(nats, false, "servers = '@{}'\nauth = {jwt = '#{}', jwt_seed = '#{}'}", entry)
                            + bridge(nats, false, "servers = '@{}'\nauth.nkey = '#{}'", entry));
            String pulsar = direction + "-pulsar";
            files.put(
                    "rmqtt-bridge-" + pulsar,
                    bridge(
                            pulsar,
                            true,
                            "servers = 'pulsar://@{}'\nauth = {name = 'token', data = '#{}'}",
                            entry + (direction.equals("egress") ? "" : "remote.subscription = 's'\n")));
            String kafka = direction + "-kafka";
            String topic = entry + (direction.equals("egress") ? "" : "remote.group_id = 'g'\n");
            files.put("rmqtt-bridge-" + kafka, bridge(kafka, true, """
                    servers = '@{}'
                    [bridges.properties]
                    'security.protocol' = 'SASL_PLAINTEXT'
                    'sasl.username' = 'u'
                    'sasl.password' = '#{}'
                    """, topic) + bridge(kafka, false, """
                    servers = '@{}'
                    [bridges.properties]
                    'sasl.jaas.config' = 'a required password="#{}";'
                    'sasl.oauthbearer.token.endpoint.url' = 'http://u:#{}@@{}/token?k=#{}'
                    'sasl.oauthbearer.client.secret' = '#{}'
                    'sasl.oauthbearer.config' = 'principal=#{}'
                    'sasl.oauthbearer.assertion.private.key.passphrase' = '#{}'
                    'sasl.oauthbearer.assertion.private.key.pem' = '#{}'
                    'basic.auth.user.info' = 'u:#{}'
                    'ssl.key.password' = '#{}'
                    'ssl.key.pem' = '#{}'
                    'ssl.keystore.key' = '#{}'
                    'ssl.keystore.password' = '#{}'
                    'ssl.truststore.password' = '#{}'
                    """, topic));
        }
        files.put(
                "rmqtt-bridge-egress-sql",
                bridge(
                        "sql",
                        true,
                        "url = 'jdbc:postgresql://@{}/a?sslmode=disable&password=#{}'\nusername = 'u'\npassword = '#{}'",
                        out));
        files.put(
                "rmqtt-bridge-egress-reductstore",
                bridge(
                        "reductstore",
                        true,
                        "servers = 'http://@{}'\napi_token = '#{}'",
                        out + "remote.bucket = 'a'\nremote.entry = 'a'\n"));
        String fields = out + "remote.fields.n = 'payload'\n";
        files.put(
                "rmqtt-bridge-egress-influxdb",
                bridge(
                                "influxdb",
                                true,
                                "url = 'http://@{}/?p=#{}'\ndatabase = 'a'\nusername = 'u'\npassword = '#{}'",
                                fields)
                        + bridge("influxdb", true, "url = 'http://@{}'\ndatabase = 'a'\ntoken = '#{}'", fields));
        files.put(
                BridgeEdits.PLUGIN,
                bridge("http", true, "url = 'http://@{}/a?k=#{}'\nheaders.x-key = '#{}'", out)
                        + bridge("http", true, "url = 'http://@{}'\nusername = 'u'\npassword = '#{}'", out)
                        + bridge("http", true, "url = 'http://@{}'\ntoken = '#{}'", out));
    }

    /** The empty placeholders in the settings stand for the bridge's server. */
    private static String bridge(String server, boolean isEnabled, String settings, String entry) {
        return "[[bridges]]\nenable = %s\nname = 'b%x'\n%s\n[[bridges.entries]]\n%s"
                .formatted(isEnabled, settings.hashCode(), settings.replace("{}", "{" + server + "}"), entry);
    }
}
