package org.rmqtt.itest.arch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.test.support.SourceTree;

/** A deployment that writes its own configuration must not fall back to the defaults that drop messages. */
class DeploymentLimitsIT {
    private static final List<String> LIMITS = List.of(
            "max_inflight",
            "max_mqueue_len",
            "message_expiry_interval",
            "message_retry_interval",
            "session_expiry_interval");

    private static String setting(String toml, String key) {
        Matcher line = Pattern.compile("(?m)^listener\\.tcp(\\.external\\." + key + " = \\S+)")
                .matcher(toml);
        assertThat(line.find()).as("config/rmqtt.toml sets %s", key).isTrue();
        return line.group(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"run/cluster", "run/kubernetes.yaml", "run/helm/rmqtt/templates/configmap.yaml"})
    void itHasTheLimitsOfTheShippedFiles(String deployment) throws IOException {
        String shipped = Files.readString(SourceTree.root().resolve("config/rmqtt.toml"));
        List<String> limits = LIMITS.stream().map(key -> setting(shipped, key)).toList();

        assertThat(SourceTree.root().resolve(deployment))
                .content(UTF_8)
                .contains(limits)
                .contains("mqtt.store_full.session_expiry_interval = \"2h\"")
                .containsPattern("rmqtt-http-api.*\\s*message_expiry_interval = \"0\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"run/kubernetes.yaml", "run/helm/rmqtt/templates/statefulset.yaml"})
    void aPodHasAnHourToRecoverItsStore(String deployment) throws IOException {
        Matcher probe = Pattern.compile("(?s)startupProbe:.*?periodSeconds: (\\d+).*?failureThreshold: (\\d+)")
                .matcher(Files.readString(SourceTree.root().resolve(deployment)));

        assertThat(probe.find()).isTrue();
        assertThat(Integer.parseInt(probe.group(1)) * Integer.parseInt(probe.group(2)))
                .isGreaterThanOrEqualTo(3600);
    }

    @Test
    void theChartScrapesUnderTheJobOfTheAlertRules() {
        assertThat(SourceTree.root().resolve("run/prometheus-alerts.yaml"))
                .content(UTF_8)
                .contains("up{job=\"rmqtt\"}");
        assertThat(SourceTree.root().resolve("run/helm/rmqtt/templates/servicemonitor.yaml"))
                .content(UTF_8)
                .containsPattern("targetLabel: job\\s+replacement: rmqtt\\s");
    }
}
