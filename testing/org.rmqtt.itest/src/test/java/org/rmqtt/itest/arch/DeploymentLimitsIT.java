package org.rmqtt.itest.arch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.test.support.SourceTree;

/** The probes and the monitoring of the Kubernetes deployments. */
class DeploymentLimitsIT {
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
