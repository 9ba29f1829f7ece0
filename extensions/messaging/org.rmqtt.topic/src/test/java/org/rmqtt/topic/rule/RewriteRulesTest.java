package org.rmqtt.topic.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.security.ClientInfo;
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
        return read(properties);
    }

    private static RewriteRules read(Map<String, Object> properties) {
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

    @ParameterizedTest
    @CsvSource({
        "inner, $1, raw/$SYS/a,",
        "inner, $1, raw/a, a",
        "inner, $app/$1, raw/a, $app/a",
        "tcp.external, $1, raw/$SYS/a, $SYS/a"
    })
    void aGroupLeadsUnderDollarOnlyWhereAccessRulesCheckTheResult(
            String listener, String destination, String topic, String expected) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        ConnectionInfo connection = new ConnectionInfo(listener, address, address, null, ConnectionPolicy.DEFAULT);
        RewriteRules rules = read(Map.of(
                "rules.0.action", "publish",
                "rules.0.source_topic_filter", "raw/#",
                "rules.0.regex", "^raw/(.+)$",
                "rules.0.dest_topic", destination));

        assertThat(rules.forTopic(topic).apply(new ClientInfo("c", null, MqttVersion.V5, false, connection), topic))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "devices/${clientid}/$1, pump, ada, devices/pump/code",
        "devices/${clientid}/$1, pump/door, ada,",
        "users/%u/%r/$1, pump, ada, users/ada/5/code",
        "users/%u/$1, pump, '',",
        "%c/$1, $SYS, ada,",
        "${$}app/${$}1/$1, pump, ada, $app/$1/code"
    })
    void aRuleIsSkippedUnlessEachValueIsOneLevel(String destination, String id, String user, String expected) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        ConnectionInfo connection = new ConnectionInfo("tcp.test", address, address, null, ConnectionPolicy.DEFAULT);
        RewriteRules rules = read(Map.of(
                "rules.0.action", "all",
                "rules.0.source_topic_filter", "inbox/#",
                "rules.0.regex", "^inbox/(.+)$",
                "rules.0.dest_topic", destination));
        ClientInfo client = new ClientInfo(id, user, MqttVersion.V5, false, connection);

        assertThat(rules.forFilter("inbox/code").apply(client, "inbox/code")).isEqualTo(expected);
    }

    @Test
    void twoRulesForOneSourceAreRejected() {
        assertThatThrownBy(() -> rules("all a", "publish a"))
                .hasMessageContaining("another rule has the same filter and action");
    }
}
