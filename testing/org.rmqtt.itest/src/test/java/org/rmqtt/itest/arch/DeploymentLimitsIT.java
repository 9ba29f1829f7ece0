package org.rmqtt.itest.arch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.test.support.SourceTree;

/** A deployment that writes its own configuration must not fall back to the defaults that drop messages. */
class DeploymentLimitsIT {
    @ParameterizedTest
    @ValueSource(strings = {"run/cluster", "run/kubernetes.yaml", "run/helm/rmqtt/templates/configmap.yaml"})
    void itHasTheLimitsOfTheShippedFiles(String deployment) throws IOException {
        List<String> limits = Pattern.compile(
                        "(?m)^listener\\.tcp(\\.external\\.(max_inflight|max_mqueue_len|message_expiry_interval) = \\S+)")
                .matcher(Files.readString(SourceTree.root().resolve("config/rmqtt.toml")))
                .results()
                .map(match -> match.group(1))
                .toList();
        assertThat(limits).hasSize(3);
        assertThat(SourceTree.root().resolve(deployment))
                .content(UTF_8)
                .contains(limits)
                .containsPattern("rmqtt-http-api.*\\s*message_expiry_interval = \"0\"");
    }
}
