package org.rmqtt.api.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTest {
    private static final Settings SETTINGS = new Settings("org.example");

    @interface Config {
        @Takes(from = "1", to = "64")
        int worker__threads() default 3;

        @Takes(from = "0", change = "start")
        int queue_max__messages() default 100;

        boolean enable() default false;

        @Takes(from = "0.5", to = "10")
        double backoff() default 0.75;

        @Takes(value = Takes.Form.DURATION, from = "1s", to = "1d")
        String interval() default "1m";

        @Takes(value = Takes.Form.SIZE_OR_ZERO, from = "64", to = "256MB")
        String max__size() default "1MB";

        @Takes(words = {"round_robin", "hash_clientid", "LeaseBased"})
        String strategy() default "round_robin";

        String name() default "somebody";

        String[] urls() default {"one"};
    }

    @Test
    void aStringMayBeAListInTomlSyntax() {
        assertThat(urls("[\"a b\", 'c,d' , \"e\\\"]\",]")).containsExactly("a b", "c,d", "e\"]");
        assertThat(urls("[ [\"allow\", { user = \"a\", ip = \"]\" }], [\"deny\", \"all\"]]"))
                .containsExactly("[\"allow\", { user = \"a\", ip = \"]\" }]", "[\"deny\", \"all\"]");
        assertThat(urls("[]")).isEmpty();
        assertThat(urls("[::1] [::2]")).containsExactly("[::1]", "[::2]");
    }

    private static String[] urls(String text) {
        return SETTINGS.as(Config.class, Map.of("urls", text)).urls();
    }

    @Test
    void whatIsAbsentHasItsDefault() {
        Config config = SETTINGS.as(Config.class, Map.of());

        assertThat(config.worker__threads()).isEqualTo(3);
        assertThat(config.enable()).isFalse();
        assertThat(config.backoff()).isEqualTo(0.75);
        assertThat(config.interval()).isEqualTo("1m");
        assertThat(config.urls()).containsExactly("one");
    }

    @Test
    void valuesComeInAnySpellingAndType() {
        Map<String, Object> properties = new HashMap<>();
        properties.put("worker_threads", "1e1");
        properties.put("queue.max_messages", 4_294_967_295L);
        properties.put("enable", "Yes");
        properties.put("backoff", 1);
        properties.put("interval", "2H");
        properties.put("max_size", "0M");
        properties.put("strategy", "hash_client_id");
        properties.put("urls", List.of("a", "b"));
        Config config = SETTINGS.as(Config.class, properties);

        assertThat(config.worker__threads()).isEqualTo(10);
        assertThat(config.queue_max__messages()).isEqualTo(Integer.MAX_VALUE);
        assertThat(config.enable()).isTrue();
        assertThat(config.backoff()).isEqualTo(1.0);
        assertThat(config.interval()).isEqualTo("2H");
        assertThat(config.max__size()).isEqualTo("0M");
        assertThat(config.strategy()).isEqualTo("hash_clientid");
        assertThat(config.urls()).containsExactly("a", "b");
    }

    @Test
    void anEmptiedFieldOfAFormIsTheDefaultUnlessItIsAText() {
        Config config = SETTINGS.as(Config.class, Map.of("interval", "", "worker_threads", " ", "name", ""));

        assertThat(config.interval()).isEqualTo("1m");
        assertThat(config.worker__threads()).isEqualTo(3);
        assertThat(config.name()).isEmpty();
    }

    @ParameterizedTest(name = "{0} = {1}")
    @CsvSource(
            delimiter = '|',
            value = {
                "worker_threads | 65 | an integer from 1 to 64",
                "worker_threads | 1.5 | an integer from 1 to 64",
                "queue.max_messages | -1 | an integer of at least 0",
                "enable | 2 | true or false",
                "backoff | 0.4 | a number from 0.5 to 10.0",
                "backoff | NaN | a number from 0.5 to 10.0",
                "interval | 100ms | from 1s to 1d",
                "max_size | 10 | from 64 to 256MB, or 0 for no limit",
                "strategy | best | one of round_robin, hash_clientid, LeaseBased"
            })
    void refusesTheRestWithPidKeyValueAndWhatIsAllowed(String key, String value, String allowed) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SETTINGS.as(Config.class, Map.of(key, value)))
                .withMessageStartingWith("org.example: " + key + " = " + value + ": it must be " + allowed);
    }

    @Test
    void singleValuesAreReadAsThoseOfAnInterface() {
        assertThat(SETTINGS.oneOf("strategy", "Round-Robin", "random", "round_robin"))
                .isEqualTo("round_robin");
        assertThat(SETTINGS.duration("interval", "24H", "1s", "1d")).hasDays(1);
        assertThat(SETTINGS.size("max_size", "1K", 1024, Long.MAX_VALUE)).isEqualTo(1024);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SETTINGS.duration("interval", "25h", "1s", "1d"))
                .withMessage("org.example: interval = 25h: it must be from 1s to 1d");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SETTINGS.size("max_size", "1K", 0, 1023))
                .withMessage("org.example: max_size = 1K: it must be from 0 to 1023 bytes");
    }

    @Test
    void aRejectedValueIsShownUnlessItHasASecret() {
        assertThat(SETTINGS.bad("urls", "htp://a/", "why")).hasMessageContaining("htp://a/");
        assertThat(SETTINGS.bad("urls", "htp://u:hush@a/", "why")).hasMessageNotContaining("hush");
        assertThat(SETTINGS.bad("password", "hush", "why")).hasMessageNotContaining("hush");
    }

    @Test
    void secretsDoNotShowWhenSettingsAreLogged() {
        assertThat(SETTINGS.as(Config.class, Map.of("name", "secret"))).hasToString("org.example");
    }

    @Test
    void whatAnInterfaceDeclaresCanBeRead() {
        assertThat(DeclaredKey.of(Config.class))
                .hasSize(9)
                .contains(new DeclaredKey("queue.max_messages", new ValueType.Limit(0), 100, "start"))
                .contains(new DeclaredKey("interval", new ValueType.Duration("1s", "1d"), "1m", "live"));
    }
}
