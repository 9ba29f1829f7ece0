package org.rmqtt.bridge.kafka;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.RoundRobinAssignor;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.settings.ServerUrl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The table {@code properties}, in the names of librdkafka or of the Java client, as the Java client wants it. */
final class ClientProperties {
    static final int PORT = 9092;

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final Logger LOG = LoggerFactory.getLogger(ClientProperties.class);
    private static final Map<String, String> RENAMED = Map.ofEntries(
            Map.entry("message.timeout.ms", "delivery.timeout.ms"),
            Map.entry("queue.buffering.max.ms", "linger.ms"),
            Map.entry("message.max.bytes", "max.request.size"),
            Map.entry("compression.codec", "compression.type"),
            Map.entry("message.send.max.retries", "retries"),
            Map.entry("request.required.acks", "acks"),
            Map.entry("max.in.flight", "max.in.flight.requests.per.connection"),
            Map.entry("metadata.broker.list", "bootstrap.servers"),
            Map.entry("fetch.wait.max.ms", "fetch.max.wait.ms"),
            Map.entry("fetch.message.max.bytes", "max.partition.fetch.bytes"),
            Map.entry("socket.timeout.ms", "request.timeout.ms"),
            Map.entry("topic.metadata.refresh.interval.ms", "metadata.max.age.ms"),
            Map.entry("sasl.mechanisms", "sasl.mechanism"),
            Map.entry("sasl.oauthbearer.client.id", "sasl.oauthbearer.client.credentials.client.id"),
            Map.entry("sasl.oauthbearer.client.secret", "sasl.oauthbearer.client.credentials.client.secret"));
    private static final Map<String, String> ASSIGNORS = Map.of(
            "range",
            RangeAssignor.class.getName(),
            "roundrobin",
            RoundRobinAssignor.class.getName(),
            "cooperative-sticky",
            CooperativeStickyAssignor.class.getName());

    private final Map<String, String> all = new TreeMap<>();

    /** Files are read now, so that a new connection has the certificates of the day. */
    ClientProperties(Map<String, String> written, Function<String, Path> files) throws GeneralSecurityException {
        written.forEach((name, value) -> {
            if (!name.startsWith("#")) {
                all.put(RENAMED.getOrDefault(name, name), value);
            }
        });
        all.computeIfPresent("security.protocol", (name, value) -> value.toUpperCase(Locale.ROOT));
        all.computeIfPresent("auto.offset.reset", (name, value) -> switch (value) {
            case "smallest", "beginning" -> "earliest";
            case "largest", "end" -> "latest";
            case "error" -> "none";
            default -> value;
        });
        all.computeIfPresent(
                "partition.assignment.strategy",
                (name, value) -> Arrays.stream(value.split("\\s*,\\s*"))
                        .map(each -> ASSIGNORS.getOrDefault(each, each))
                        .collect(Collectors.joining(",")));
        all.replace("ssl.endpoint.identification.algorithm", "none", "");
        take("queue.buffering.max.kbytes")
                .ifPresent(size -> all.put("buffer.memory", Long.toString(1024 * ConfigValues.parseWhole(size))));
        take("sasl.username")
                .ifPresent(user -> login(user, take("sasl.password").orElse("")));
        oauth();
        tls(files);
    }

    /** Completes a login with OAuth client credentials, for which the Java client needs more properties than librdkafka. */
    private void oauth() {
        String url = all.get("sasl.oauthbearer.token.endpoint.url");
        if (url == null) {
            return;
        }
        take("sasl.oauthbearer.method");
        String extensions = take("sasl.oauthbearer.extensions").stream()
                .flatMap(list -> Arrays.stream(list.split(",")))
                .map(pair -> pair.strip().split("=", 2))
                .filter(pair -> pair.length == 2 && pair[0].matches("[A-Za-z]+"))
                .map(pair -> " extension_" + pair[0] + "=" + quoted(pair[1]))
                .collect(Collectors.joining());
        all.putIfAbsent("sasl.mechanism", "OAUTHBEARER");
        all.putIfAbsent("sasl.login.callback.handler.class", OAuthBearerLoginCallbackHandler.class.getName());
        all.putIfAbsent("sasl.jaas.config", OAuthBearerLoginModule.class.getName() + " required" + extensions + ";");
        // the client refuses a token endpoint that this system property does not list
        System.getProperties()
                .merge(
                        ALLOWED_URLS,
                        url,
                        (listed, any) ->
                                List.of(listed.toString().split(",")).contains(url) ? listed : listed + "," + url);
    }

    boolean isTls() {
        return all.getOrDefault("security.protocol", "").endsWith("SSL");
    }

    /** librdkafka has a default port, and the Java client has none. */
    static String bootstrapServers(String servers) {
        return Arrays.stream(servers.split(","))
                .map(server -> ServerUrl.parse(server).orElseThrow())
                .map(server -> server.bracketedHost() + ":" + server.port(PORT))
                .collect(Collectors.joining(","));
    }

    static ClientProperties of(Site site) throws GeneralSecurityException {
        ClientProperties properties = new ClientProperties(site.settings().below("properties"), site::file);
        properties.all.putIfAbsent(
                "bootstrap.servers", bootstrapServers(site.settings().text("servers")));
        properties.all.putIfAbsent("client.id", site.clientName("client_id_prefix") + ":0:0");
        properties.all.putIfAbsent("enable.metrics.push", "false");
        properties.all.putIfAbsent("metric.reporters", "");
        if (site.settings().has("min_bytes_per_second")) {
            properties.allowForSlowLink(site.isEgress(), site::transferTime);
        }
        return properties;
    }

    /** The client's request timeout ignores progress. It also starts the failover from a dead broker, so it is extended only on request. */
    void allowForSlowLink(boolean isProducer, LongFunction<Duration> transferTime) {
        long bytes = ConfigValues.parseWhole(all.computeIfAbsent(
                isProducer ? "max.request.size" : "fetch.max.bytes", name -> Integer.toString(1 << 20)));
        long millis = REQUEST_TIMEOUT.plus(transferTime.apply(bytes)).toMillis();
        // the producer requires a value below delivery.timeout.ms
        all.putIfAbsent("request.timeout.ms", Long.toString(Math.min(Integer.MAX_VALUE / 2, millis)));
        if (!isProducer && !all.containsKey("group.protocol")) {
            all.putIfAbsent("session.timeout.ms", "45000");
        }
    }

    private Optional<String> take(String name) {
        return Optional.ofNullable(all.remove(name));
    }

    private void login(String user, String password) {
        String module = all.computeIfAbsent("sasl.mechanism", name -> "PLAIN").startsWith("SCRAM")
                ? "scram.ScramLoginModule"
                : "plain.PlainLoginModule";
        all.putIfAbsent(
                "sasl.jaas.config",
                "org.apache.kafka.common.security." + module + " required username=" + quoted(user) + " password="
                        + quoted(password) + ";");
    }

    private static String quoted(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '"';
    }

    private void tls(Function<String, Path> files) throws GeneralSecurityException {
        if (all.containsKey("ssl.ca.location")) {
            all.put("ssl.ca.pem", pem(KeyMaterial.authorities(files.apply(all.remove("ssl.ca.location")))));
        }
        if (all.containsKey("ssl.certificate.location")) {
            String chain = all.remove("ssl.certificate.location");
            KeyMaterial own = KeyMaterial.read(
                    files.apply(chain),
                    files.apply(take("ssl.key.location").orElse(chain)),
                    take("ssl.key.password").orElse(""));
            all.put("ssl.certificate.pem", pem(own.chain()));
            all.put("ssl.key.pem", pem("PRIVATE KEY", own.key().getEncoded()));
        }
        take("ssl.ca.pem")
                .ifPresent(pem -> all.putAll(Map.of("ssl.truststore.type", "PEM", "ssl.truststore.certificates", pem)));
        take("ssl.certificate.pem")
                .ifPresent(
                        pem -> all.putAll(Map.of("ssl.keystore.type", "PEM", "ssl.keystore.certificate.chain", pem)));
        take("ssl.key.pem").ifPresent(pem -> all.put("ssl.keystore.key", pem));
    }

    private static String pem(List<X509Certificate> certificates) throws GeneralSecurityException {
        StringBuilder text = new StringBuilder();
        for (X509Certificate each : certificates) {
            text.append(pem("CERTIFICATE", each.getEncoded()));
        }
        return text.toString();
    }

    private static String pem(String kind, byte[] bytes) {
        return "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(bytes) + "\n-----END " + kind
                + "-----\n";
    }

    /** Those that a client knows. */
    Map<String, Object> only(Set<String> known) {
        Map<String, Object> some = new HashMap<>(all);
        some.keySet().retainAll(known);
        return some;
    }

    /** Says which ones a client does not know. */
    void warn(Site site, Set<String> known) {
        all.keySet().stream()
                .filter(name -> !known.contains(name))
                .forEach(name -> LOG.warn(
                        "Bridge {} ignores the Kafka property {}: the Java client does not support it",
                        site.name(),
                        asWritten(site, name)));
    }

    private static String asWritten(Site site, String name) {
        return site.settings().below("properties").keySet().stream()
                .filter(each -> name.equals(RENAMED.get(each)))
                .findFirst()
                .orElse(name);
    }
}
