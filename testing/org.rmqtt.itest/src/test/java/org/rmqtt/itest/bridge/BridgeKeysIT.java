package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.bridge.mqtt.TopicLine;
import org.rmqtt.bridge.settings.Placeholders;
import org.rmqtt.test.support.SourceTree;

class BridgeKeysIT {
    /** The keys that the bundle's header declares for a plug-in. */
    static KeySchema schema(String plugin) {
        String module = "org."
                + plugin.replaceFirst("(e|in)gress-", "")
                        .replace("influxdb", "http")
                        .replace("bridge-pulsar", "bridge")
                        .replace('-', '.');
        try {
            Matcher clause = Pattern.compile(plugin + "=([\\w.$]+)")
                    .matcher(Files.readString(SourceTree.module(module).resolve("bnd.bnd")));
            assertThat(clause.find()).as(plugin).isTrue();
            return KeySchema.of(Class.forName(clause.group(1)));
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    static Stream<String> plugins() {
        return Stream.of("egress", "ingress")
                .flatMap(way -> Stream.of("mqtt", "kafka", "nats", "pulsar", "reductstore")
                        .map(kind -> "rmqtt-bridge-" + way + "-" + kind))
                .limit(9);
    }

    @ParameterizedTest
    @MethodSource("plugins")
    void theManualNamesEachKeyAndEachDefaultIsAllowed(String plugin) throws IOException {
        String manual = Files.readString(SourceTree.root().resolve("docs/reference/bridges.md"));
        List<DeclaredKey> keys =
                schema(plugin).declared().stream().filter(DeclaredKey::acts).toList();
        assertThat(keys)
                .extracting(key -> key.name().replaceFirst("^.*(last_will|ordering_key|dead_letter_policy|#)\\.", ""))
                .isNotEmpty()
                .allMatch(name -> manual.contains("`" + name + "`"));
        keys.stream()
                .filter(key -> key.absent() != null)
                .forEach(key -> assertThat(key.convert(key.absent())).isEqualTo(key.absent()));
    }

    private static KeySchema.Reading read(String key, Object value) {
        Map<String, Object> all = new HashMap<>(Map.of(
                "bridges.0.enable", true, "bridges.0.server", "h", "bridges.0.entries.0.local.topic_filter", "#"));
        all.put("bridges." + key, value);
        return schema("rmqtt-bridge-egress-mqtt").read(all);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0.server|tcp://anna:hers@h|server = ...: it must be an address such as tcp://",
                "0.name|a/b|without /",
                "0.topics|a/# sideways|must be: filter [out, in or both",
                "0.entries.0.remote.topic|a/+/${local.topic}|without wildcards",
                "0.entries.1.remote.qos|1|bridges.0.entries.1 requires local.topic_filter",
                "1.enable|yes|bridges.1 requires server"
            })
    void whatIsWrongIsNamed(String key, String value, String words) {
        assertThatThrownBy(read(key, value)::usable).hasMessageContaining(words);
    }

    @Test
    void twoEnabledBridgesNeedDifferentNames() {
        Map<String, Object> both = Map.of(
                "bridges.0.enable", true, "bridges.0.server", "a", "bridges.1.enable", true, "bridges.1.server", "b");
        assertThatThrownBy(schema("rmqtt-bridge-egress-mqtt").read(both)::usable)
                .hasMessage("bridges.1.name: duplicate bridge name default");
    }

    @Test
    void anEnabledBridgeIsWarnedOfAVariableThatIsNotSet() {
        assertThat(read("0.password", "${ENV:NO SUCH}${ENV:PATH}").findings())
                .extracting(Finding::kind, Finding::text)
                .containsExactly(
                        tuple(
                                Finding.Kind.WARNING,
                                "bridges.0.password: the environment variable NO SUCH is not set, and expands to an empty string"));
        assertThat(schema("rmqtt-bridge-egress-mqtt")
                        .read(Map.of("bridges.0.enable", false, "bridges.0.password", "${ENV:NO SUCH}"))
                        .findings())
                .isEmpty();
    }

    @Test
    void aVariableThatIsNotSetLeavesAKeyOut() {
        assertThat(read("0.username", "${env:PATH}")
                        .usable()
                        .tables("bridges")
                        .get(0)
                        .text("username"))
                .isEqualTo(System.getenv("PATH"));
        assertThat(read("0.username", "${ENV:NO SUCH}")
                        .usable()
                        .tables("bridges")
                        .get(0)
                        .has("username"))
                .isFalse();
    }

    @Test
    void whatIsPutInIsNoPlaceholder() {
        assertThat(new Placeholders("${a}/${b}").fill(name -> name.equals("a") ? "${b}$1" : "x"))
                .isEqualTo("${b}$1/x");
    }

    @Test
    void linesOfMosquittoHaveItsDefaults() {
        assertThat(TopicLine.parse("a/#")).isEqualTo(new TopicLine("a/#", true, false, QoS.EXACTLY_ONCE, "", ""));
        assertThat(TopicLine.parse("# in 2 \"\" far/"))
                .isEqualTo(new TopicLine("#", false, true, QoS.EXACTLY_ONCE, "", "far/"));
    }
}
