package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Table;

class OutRuleTest {
    @ParameterizedTest
    @CsvSource({
        "'# both 1 near/ far/', other in, true",
        "a/# out, a/+/b in, true",
        "a/# out, b/# in, false",
        "'# out 1 a/ x/', '# in 1 b/ x/', false"
    })
    void retainedMessagesOfTwoWayTopicsWaitForThoseOfTheServer(String out, String in, boolean isTwoWay) {
        Table bridge = KeySchema.of(MqttKeys.Egress.class)
                .read(Map.of("bridges.0.enable", true, "bridges.0.server", "a", "bridges.0.topics", List.of(out, in)))
                .usable()
                .tables("bridges")
                .get(0);
        OutRule rule = OutRule.of(bridge, true).get(0);
        assertThat(rule.isTwoWay()).isEqualTo(isTwoWay);
        assertThat(rule.route().withRetained()).isEqualTo(!isTwoWay);
    }
}
