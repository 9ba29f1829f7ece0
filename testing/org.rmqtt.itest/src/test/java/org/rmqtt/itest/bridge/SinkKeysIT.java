package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.test.support.SourceTree;

class SinkKeysIT {
    private static KeySchema schema(String kind) {
        return BridgeKeysIT.schema(
                switch (kind) {
                    case "Republish" -> "rmqtt-republish";
                    case "Influx" -> "rmqtt-bridge-egress-influxdb";
                    default -> "rmqtt-bridge-egress-" + kind.toLowerCase(Locale.ROOT);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"Sql", "Influx", "Http", "Republish"})
    void theManualNamesEachKey(String kind) throws Exception {
        StringBuilder manual = new StringBuilder();
        for (String section : schema(kind).manual()) {
            manual.append(Files.readString(SourceTree.root().resolve("docs/reference/" + section.split("#")[0])));
        }
        assertThat(schema(kind).declared())
                .filteredOn(DeclaredKey::acts)
                .extracting(key -> key.name().replaceFirst(".*#\\.", ""))
                .isNotEmpty()
                .allMatch(name -> manual.indexOf("`" + name + "`") >= 0);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Sql | url | jdbc:postgresql://ada:hush@host/db | it must be jdbc:postgresql://host",
                "Sql | entries.0.remote.table | a; DROP TABLE b | a name such as readings",
                "Sql | entries.0.remote.key | id | must name columns of remote.columns",
                "Sql | entries.0.local.when | topic | true or false",
                "Sql | entries.0.remote.columns.v | item.v | local.for_each",
                "Sql | entries.0.local.for_each | payload | no remote.* expression",
                "Sql | entries.0.local.time_zone | Berlin | unknown time zone",
                "Influx | database | plant | requires remote.fields",
                "Influx | bucket | plant | requires org",
                "Http | url | http://ada:hush@host/ | url = ...",
                "Http | headers.Connection | hush | cannot be set"
            })
    void aMistakeIsRejectedWithoutItsSecret(String kind, String key, String value, String message) throws Exception {
        Map<String, Object> keys = new HashMap<>(Map.of(
                "bridges.0.enable",
                true,
                "bridges.0.url",
                kind.equals("Sql") ? "jdbc:mariadb://host/db" : "http://host",
                "bridges.0.entries.0.local.topic_filter",
                "#"));
        keys.put("bridges.0." + key, value);
        assertThat(schema(kind).read(keys).findings().toString())
                .contains("INVALID", message)
                .doesNotContain("hush");
    }
}
