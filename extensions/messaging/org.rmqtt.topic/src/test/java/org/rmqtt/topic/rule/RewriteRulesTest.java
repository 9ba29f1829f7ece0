package org.rmqtt.topic.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.topic.TopicRewrite;

class RewriteRulesTest {
    private static RewriteRules rules(String... actionsAndSources) {
        Map<String, Object> properties = new HashMap<>();
        for (int i = 0; i < actionsAndSources.length; i++) {
            String[] rule = actionsAndSources[i].split(" ");
            properties.putAll(Map.of(
                    "rules." + i + ".action",
                    rule[0],
                    "rules." + i + ".source_topic_filter",
                    rule[1],
                    "rules." + i + ".dest_topic",
                    "to"));
        }
        return new RewriteRules(KeySchema.of(TopicRewrite.Config.class)
                .read(properties)
                .usable()
                .tables("rules"));
    }

    @ParameterizedTest
    @CsvSource({"a/b, a/b", "a/c, a/+", "a/b/c, '#'", "s, '#'", "$SYS/a,", "$delayed/1/a,"})
    void theMostSpecificRuleWinsAndWildcardsSpareDollarTopics(String topic, String source) {
        assertThat(Optional.ofNullable(rules("all #", "publish a/+", "all a/b", "subscribe s")
                                .forTopic(topic))
                        .map(RewriteRule::source))
                .isEqualTo(Optional.ofNullable(source));
    }

    @Test
    void twoRulesForOneSourceAreRejected() {
        assertThatThrownBy(() -> rules("all a", "publish a"))
                .hasMessageContaining("another rule has the same filter and action");
    }
}
