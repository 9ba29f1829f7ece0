package org.rmqtt.config.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.config.key.TestCatalog;
import org.rmqtt.support.toml.TomlFile;

class LoaderTest {
    private static final String LISTENER = "org.rmqtt.transport.listener~";

    private final Map<String, List<TomlFile>> plugins = new LinkedHashMap<>();
    private final Map<String, String> environment = new LinkedHashMap<>();

    private Loaded load(String... lines) {
        TomlFile main = TomlFile.parse("rmqtt.toml", String.join("\n", lines));
        return Loader.load(
                new Sources(List.of(main), plugins, environment, Map.of(), Overrides.NONE), TestCatalog.with(null));
    }

    private static List<String> texts(Loaded loaded) {
        return loaded.problems().stream().map(Problem::text).toList();
    }

    @Test
    void namesWhatIsWrongInTheOrderOfTheFile() {
        Loaded loaded = load(
                "listener.tcp.b.addr = \"127.0.0.1:1\"",
                "mqtt.max_sesions = 1",
                "listener.tcp.b.max_inflight = 0",
                "listener.tls.a.addr = \"127.0.0.1:2\"",
                "node.io = \"fast\"");
        assertThat(loaded.isUsable()).isFalse();
        assertThat(texts(loaded))
                .satisfiesExactly(
                        text -> assertThat(text)
                                .isEqualTo(
                                        "rmqtt.toml:2: unknown key mqtt.max_sesions; did you mean mqtt.max_sessions?"),
                        text -> assertThat(text)
                                .startsWith("rmqtt.toml:3: listener.tcp.b.max_inflight = 0: ")
                                .contains("1 to 65535"),
                        text -> assertThat(text).startsWith("rmqtt.toml:4: listener.tls.a is not started"),
                        text -> assertThat(text)
                                .startsWith("rmqtt.toml:5: node.io = fast: ")
                                .contains("epoll"));
    }

    @Test
    void reportsAVariableInASecretThatDoesNotExpandIt() {
        Loaded loaded = load("listener.tcp.a.addr = '127.0.0.1:1'", "listener.tcp.a.key_password = 'x${ENV:KEY}'");
        assertThat(loaded.problems())
                .filteredOn(problem -> problem.severity() == Problem.Severity.FLAW)
                .extracting(Problem::text)
                .anySatisfy(text -> assertThat(text)
                        .startsWith("rmqtt.toml:2: listener.tcp.a.key_password: ${ENV:NAME} is not expanded")
                        .doesNotContain("ENV:KEY"));
    }

    @Test
    void unknownKeysAndUnclaimedFilesAreOversights() {
        plugins.put("rmqtt-retainer", List.of(TomlFile.parse("retainer.toml", "colour = 1")));
        plugins.put("rmqtt-weather", List.of(TomlFile.parse("weather.toml", "a = 1")));
        Loaded loaded = load("mqtt.max_sesions = 1", "node.cookie = 'has no effect'");
        assertThat(loaded.problems())
                .filteredOn(Problem::isOversight)
                .extracting(problem -> problem.text().split(":")[0])
                .containsExactlyInAnyOrder("rmqtt.toml", "retainer.toml", "weather.toml");
        assertThat(loaded.problems())
                .filteredOn(problem -> problem.isUnclaimedFileOf("rmqtt-weather"))
                .singleElement()
                .matches(problem -> !problem.isUnclaimedFileOf("rmqtt-weath"));
    }

    @Test
    void theTextOfAProblemDoesNotMakeItAnOversight() {
        Loaded loaded = load("node.io = 'unknown key x is not a known key'");
        assertThat(loaded.isUsable()).isFalse();
        assertThat(loaded.problems()).noneMatch(Problem::isOversight);
    }

    // ---- who may come in

    @ParameterizedTest
    @ValueSource(
            strings = {
                "listener.tcp.external.adr = \"127.0.0.1:1883\"",
                "listener.tcp.external.allow_anonymous = true",
                "listener.ws.external.allow_anonymous = true"
            })
    void aListenerWithoutAnAddressIsRefusedAndNotOpenedToEverybody(String line) {
        Loaded loaded = load(line);
        assertThat(loaded.isUsable()).isFalse();
        assertThat(texts(loaded))
                .anyMatch(text -> text.matches("rmqtt.toml:1: listener.*external.addr is required, .*"));
    }

    @Test
    void withoutAListenerTheDefaultOneLetsNoAnonymousClientIn() {
        Loaded loaded = load("log.level = \"info\"");
        assertThat(loaded.isUsable()).isTrue();
        assertThat(loaded.properties().get(LISTENER + "tcp.external"))
                .containsEntry("addr", "0.0.0.0:1883")
                .doesNotContainKey("allow_anonymous");
        assertThat(texts(loaded)).anyMatch(text -> text.contains("anonymous clients"));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "'\"yes\"', true", "0, false", "'\"Local\"', local"})
    void allowAnonymousIsAFlagOrLocal(String written, String value) {
        Loaded loaded = load("listener.tcp.a.addr = '127.0.0.1:1'", "listener.defaults.allow_anonymous = " + written);
        assertThat(loaded.properties().get(LISTENER + "tcp.a"))
                .containsEntry("allow_anonymous", value.equals("local") ? value : Boolean.valueOf(value));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "listener.tcp.a.verify_peer",
                "listener.defaults.verify_peer",
                "listener.ssl.a.addr",
                "listener.tcp.allow_anonymous",
                "listener.allow_anonymous"
            })
    void anUnknownKeyOfAListenerRejectsTheFile(String path) {
        Loaded loaded = load("listener.tcp.a.addr = '127.0.0.1:1'", path + " = true");
        assertThat(loaded.refusal(loaded)).get().asString().startsWith("rmqtt.toml:2: unknown key " + path);
    }

    @Test
    void anUnknownKeyOfAListenerInTheEnvironmentIsAnErrorToo() {
        environment.put("RMQTT_LISTENER_TCP_A_VERIFY", "true");
        Loaded loaded = load("listener.tcp.a.addr = '127.0.0.1:1'");
        assertThat(loaded.refusal(loaded)).get().asString().contains("RMQTT_LISTENER_TCP_A_VERIFY: unknown key");
    }

    @Test
    void theNameThatRmqttIgnoresIsAccepted() {
        Loaded loaded = load("listener.tcp.a = { addr = '127.0.0.1:1', name = 'b' }");
        assertThat(loaded.isUsable()).isTrue();
        assertThat(loaded.properties().get(LISTENER + "tcp.a")).containsEntry("name", "tcp.a");
    }

    @Test
    void aStoredRunTimeChangeOfAnUnknownKeyDoesNotPreventTheStart() {
        Overrides stored = Overrides.NONE.with(LISTENER + "tcp.a", Map.of("retired", 1), Map.of());
        TomlFile main = TomlFile.parse("rmqtt.toml", "listener.tcp.a.addr = '127.0.0.1:1'");
        Loaded loaded =
                Loader.load(new Sources(List.of(main), plugins, environment, Map.of(), stored), TestCatalog.with(null));
        assertThat(loaded.isUsable()).isTrue();
        assertThat(loaded.problems())
                .anyMatch(problem -> problem.isOversight() && problem.text().contains("retired"));
    }

    @Test
    void aListenerThatIsSwitchedOffNeedsNoAddress() {
        assertThat(load("listener.tcp.a.enable = false").isUsable()).isTrue();
    }

    // ---- the environment

    @ParameterizedTest
    @CsvSource({
        "RMQTT_LOG_LEVEL, org.rmqtt.log, level, debug",
        "rmqtt.log.level, org.rmqtt.log, level, debug",
        "RMQTT_LOG.LEVEL, org.rmqtt.log, level, debug",
        "RMQTT_LISTENER_TCP_EXTERNAL_ADDR, org.rmqtt.transport.listener~tcp.external, addr, 127.0.0.1:5",
        "RMQTT_LISTENER.TCP.EXTERNAL.ADDR, org.rmqtt.transport.listener~tcp.external, addr, 127.0.0.1:5",
        "RMQTT_LISTENER_TCP_MY_SITE_MAX_INFLIGHT, org.rmqtt.transport.listener~tcp.my_site, max_inflight, 7",
        "RMQTT_LISTENER_TCP_MY_TCP_KEEPALIVE, org.rmqtt.transport.listener~tcp.my, tcp_keepalive, false",
        "RMQTT_LISTENER_WS_NORTH_SEA_MAX_INFLIGHT, org.rmqtt.transport.listener~ws.north-sea, max_inflight, 7",
        "RMQTT_PLUGIN_RMQTT_RETAINER_MAX_RETAINED_MESSAGES, org.rmqtt.retainer, max_retained_messages, 9",
        "rmqtt_plugin_rmqtt_retainer_max_retained_messages, org.rmqtt.retainer, max_retained_messages, 9",
        "rmqtt.plugin.rmqtt-retainer.max_retained_messages, org.rmqtt.retainer, max_retained_messages, 9",
        "RMQTT_PLUGIN_RMQTT_MINE_SOME_KEY, org.rmqtt.mine, some.key, x",
        "rmqtt_plugin_rmqtt_mine_otherKey, org.rmqtt.mine, otherKey, x"
    })
    void takesAVariableHoweverItIsWritten(String variable, String pid, String property, String value) {
        plugins.put("rmqtt-mine", List.of(TomlFile.parse("rmqtt-mine.toml", "some.key = 'y'")));
        environment.put(variable, value);
        Loaded loaded = load(
                "plugins.default_startups = ['rmqtt-mine']",
                "listener.tcp.external.addr = '127.0.0.1:1'",
                "listener.tcp.my_site.addr = '127.0.0.1:2'",
                "listener.tcp.my.addr = '127.0.0.1:3'",
                "listener.ws.north-sea.addr = '127.0.0.1:4'");
        assertThat(texts(loaded)).isEmpty();
        assertThat(loaded.properties().get(pid).get(property)).hasToString(value);
        assertThat(loaded.values().get(pid).get(property).source()).isEqualTo(Value.Source.ENVIRONMENT);
    }

    @Test
    void leavesTheVariablesOfKubernetesAndOfTheStartScriptAlone() {
        for (String service : List.of("RMQTT", "RMQTT_CLIENTS", "RMQTT_PLUGIN_TEST", "RMQTT_LISTENER_TCP_EXTERNAL")) {
            environment.put(service + "_SERVICE_HOST", "10.0.0.7");
            environment.put(service + "_SERVICE_PORT", "1883");
            environment.put(service + "_SERVICE_PORT_MQTT", "1883");
            environment.put(service + "_PORT", "tcp://10.0.0.7:1883");
            environment.put(service + "_PORT_1883_TCP", "tcp://10.0.0.7:1883");
            environment.put(service + "_PORT_1883_TCP_PROTO", "tcp");
            environment.put(service + "_PORT_1883_TCP_PORT", "1883");
            environment.put(service + "_PORT_1883_TCP_ADDR", "10.0.0.7");
        }
        environment.put("RMQTT_HOME", "/opt/rmqtt");
        environment.put("RMQTT_JAVA_OPTS", "-Xmx1g");
        environment.put("RMQTT_CLASS_ARCHIVE", "");
        assertThat(texts(load("listener.tcp.external.addr = '127.0.0.1:1'"))).isEmpty();
    }

    @Test
    void namesAVariableThatMeansNothing() {
        environment.put("RMQTT_LOG_LEVLE", "debug");
        environment.put("RMQTT_PLUGIN_RMQTT_NONE_KEY", "x");
        environment.put("RMQTT_LISTENER_TCP_OTHER_MAX_INFLIGHT", "7");
        assertThat(texts(load("listener.tcp.external.addr = '127.0.0.1:1'")))
                .satisfiesExactly(
                        text -> assertThat(text).contains("RMQTT_LOG_LEVLE").contains("did you mean log.level?"),
                        text -> assertThat(text)
                                .contains("RMQTT_PLUGIN_RMQTT_NONE_KEY")
                                .contains("no plug-in of that name"),
                        text -> assertThat(text)
                                .isEqualTo(
                                        "environment variable RMQTT_LISTENER_TCP_OTHER_MAX_INFLIGHT: listener.tcp.other"
                                                + " is ignored: addr is not set"));
    }
}
