package org.rmqtt.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReservedTopicsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    ${remote.topic}              | plant/a        | plant/a              | true
                    ${remote.topic}              | plant/a        | $aws/things/a        | true
                    ${remote.topic}              | plant/a        | $SYS/brokers/1/stats | false
                    ${remote.topic}              | plant/a        | $tenant/acme/a       | false
                    $${level.1}/a                | tenant         | $tenant/a            | false
                    $SYS/broker/#                | plant/a        | $SYS/broker/load     | true
                    $SYS/broker/#                | plant/a        | $SYS/brokers/1/stats | false
                    $share/g/$tenant/+/a         | plant/a        | $tenant/acme/a       | true
                    a/# in 1 "$tenant/acme/" b/  | plant/a        | $tenant/acme/a       | true
                    $tenant/acme/${remote.topic} | plant/a        | $tenant/acme/a       | true
                    $tenant/acme/${remote.topic} | plant/a        | $tenant/acme2/a      | false
                    $tenant/acme$/$app/${node}   | plant/a        | $tenant/acme$/$app/1 | true
                    $tenant/${level.2}/a         | plant/acme     | $tenant/acme/a       | true
                    $tenant/${level.2}/a         | $tenant/acme/b | $tenant/acme/a       | true
                    $tenant/${level.3}/a         | $tenant/acme/b | $tenant/b/a          | false
                    $tenant/b/a                  | $tenant/acme/b | $tenant/b/a          | true
                    """)
    void aBridgePublishesOnlyToTheReservedTopicsThatItsSettingsName(
            String setting, String source, String topic, boolean isAllowed) {
        ReservedTopics reserved = new ReservedTopics(Stream.of(setting));

        assertThat(catchThrowableOfType(IllegalArgumentException.class, () -> reserved.check(source, topic)) == null)
                .isEqualTo(isAllowed);
    }
}
