package org.rmqtt.itest.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.test.support.SourceTree;

/**
 * Each key has one default, which is built in. A shipped file that changes or repeats a default passes it on to its copies, which no later
 * release can correct. If a test here fails, change the built-in default instead.
 */
class ShippedDefaultsIT {
    /** A line of a TOML or properties file, also within a script, a manifest, a template or a text block. */
    private static final Pattern ASSIGNMENT = Pattern.compile("(?m)^ *([a-z](?:[\\w.]|\\{\\{.*?}})*) = .*(?<!;)$");

    private static final Pattern VARIABLE = Pattern.compile("\\bRMQTT_(\\w+)");

    private static final String ADDRESSES =
            "l?addrs?|urls?|servers?|endpoint|host|hosts|port|database|proxy_protocol|uricompliancemode";

    private static final String PATHS = "dir|directory|path|file|cert|key|certs";

    private static final String ACCESS = "allow_(anonymous|certificates|without_tenant)|rules|secret|token|username"
            + "|cross_certificate|session_takeover|max_connections_per_address|accept_terms|auth_req_params"
            + "|max_count|window_time|ban_time";

    /** Which nodes and plug-ins there are, and the resources of each process. */
    private static final String TOPOLOGY =
            "id|zone|loops|default_startups|discovery_\\w+|max_voters|replicas" + "|java_opts|class_archive|home";

    /** What an example bridge, link or rule selects, and where it sends that. */
    private static final String ROUTES = "enable|name|mqtt_ver|topic|topic_filter|in|out|subscribes|rule_alarm_\\w+"
            + "|remote_(group_id|subscription|durable|jetstream|bucket|entry)";

    private static final Pattern ALLOWED =
            Pattern.compile("log4j2_.*|(.*_)?(" + String.join("|", ADDRESSES, PATHS, ACCESS, TOPOLOGY, ROUTES) + ")");

    static List<Path> shippedFiles() throws IOException {
        try (Stream<Path> config = Files.walk(SourceTree.root().resolve("config"))) {
            Stream<Path> others = Stream.of(
                            "run/cluster",
                            "run/compose.yaml",
                            "run/Dockerfile",
                            "run/entrypoint",
                            "run/rmqtt.service",
                            "run/kubernetes.yaml",
                            "run/helm/rmqtt/templates/configmap.yaml",
                            "run/helm/rmqtt/templates/statefulset.yaml",
                            "run/karaf/features.xml",
                            "platform/org.rmqtt.tools/src/main/java/org/rmqtt/tools/init/NodeFiles.java")
                    .map(SourceTree.root()::resolve);
            return Stream.concat(config.filter(Files::isRegularFile), others).toList();
        }
    }

    private static List<String> forbiddenKeys(String text) {
        return Stream.of(ASSIGNMENT, VARIABLE)
                .flatMap(pattern -> pattern.matcher(text).results())
                .map(found -> found.group(1))
                .filter(key -> !ALLOWED.matcher(key.toLowerCase(Locale.ROOT).replace('.', '_'))
                        .matches())
                .toList();
    }

    @ParameterizedTest
    @MethodSource("shippedFiles")
    void setsOnlyAddressesPathsAndAccess(Path file) throws IOException {
        assertThat(forbiddenKeys(Files.readString(file))).as(file.toString()).isEmpty();
    }

    @Test
    void aLimitIsFoundInEachSyntax() {
        assertThat(forbiddenKeys("""
                listener.tcp.external.max_mqueue_len = 100_000
                    listener.{{ $kind }}.external.session_expiry_interval = "14d"
                    RMQTT_MQTT_MAX_MQUEUE_BYTES: 256MB
                #mqtt.max_sessions = 0
                """)).hasSize(3);
    }
}
