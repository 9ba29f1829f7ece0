package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.Bridged.bridge;
import static org.rmqtt.itest.bridge.Bridged.entry;

import com.google.gson.Gson;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Arrays, times and numbers of real devices in real databases. */
@Tag("long")
class SinkPayloadsIT {
    private static final String SQL = "egress-sql";
    private static final String INFLUX = "egress-influxdb";

    @TempDir
    static Path directory;

    private static Bridged broker;

    @TempDir
    Path data;

    @BeforeAll
    static void start() throws Exception {
        broker = new Bridged(directory, SQL, INFLUX).start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mariadb"})
    void rowsHaveWhatTheDeviceSent(String kind) throws Exception {
        try (SqlServer db = new SqlServer(kind, data);
                Probe probe = new Probe("device", broker.port(), "dead")) {
            String timestamp = db.isPostgres() ? "timestamp" : "datetime";
            db.query("CREATE TABLE readings (id serial, k int, v int CHECK (v < 100));"
                    + "CREATE TABLE latest (k varchar(9) PRIMARY KEY, v int);"
                    + "CREATE TABLE exact (n decimal(30), name text);"
                    + "CREATE TABLE times (id serial, at " + timestamp + ", d date, t time, raw text)");
            broker.set(
                    SQL,
                    bridge(kind, db.keys() + "; dead_letter_topic = 'dead'")
                            + entry(
                                    "local.topic_filter = 'array'; local.for_each = 'payload'; remote.table = 'readings'; remote.columns = {k = 'key', v = 'item.v'}")
                            + entry(
                                    "local.topic_filter = 'latest'; local.for_each = 'payload'; remote.table = 'latest'; remote.key = 'k'; remote.columns = {k = 'item[0]', v = 'item[1]'}")
                            + entry(
                                    "local.topic_filter = 'berlin'; local.for_each = 'payload'; local.time_zone = 'Europe/Berlin'; remote.table = 'times'; remote.columns = {at = 'item', d = 'item', t = 'item', raw = 'item'}")
                            + entry(
                                    "local.topic_filter = 'exact'; remote.table = 'exact'; remote.columns = {n = 'payload.iccid', name = '\"meter-\" + string(payload.id)'}")
                            + entry("local.topic_filter = 'utc'; remote.table = 'times'; remote.columns.at = 'text'"));
            broker.await(SQL + "/" + kind, "state", "connected");
            allRowsOfAMessageAreWrittenOrNone(db, probe);
            broker.await(SQL + "/" + kind, "filtered", 1);
            timeColumnsReadUnixAndLocalTimes(db, probe);
            probe.publish("exact", json("{'iccid': 89000000000123456789, 'id': 12345678, 'humidity': nan}"));
            db.await("SELECT n, name FROM exact", "89000000000123456789\tmeter-12345678");
            broker.set(SQL, "");
        }
    }

    private static void allRowsOfAMessageAreWrittenOrNone(SqlServer db, Probe probe) throws Exception {
        probe.publish("array", json("[{'v': 1}, {'v': 2}]"))
                .publish("array", "[]")
                .publish("array", json("[{'v': 3}, {'v': 100}]"))
                .publish("array", json("[{'v': 4}, {}]"))
                .publish("array", json("[{'v': 5}]"))
                .publish("latest", json("[[1, 1], ['b', 2], ['1', 3]]"));
        db.await("SELECT k, v FROM readings ORDER BY id", "0\t1\n1\t2\n0\t5");
        db.await("SELECT k, v FROM latest ORDER BY k", "1\t3\nb\t2");
        assertThat(probe.nextReason() + probe.nextReason())
                .containsIgnoringCase("constraint")
                .contains("item 1: remote.columns.v: key 'v' is not present");
    }

    private static void timeColumnsReadUnixAndLocalTimes(SqlServer db, Probe probe) throws Exception {
        probe.publish("berlin", json("[1701011200, 'Dec 29 2026']"))
                .publish(
                        "berlin",
                        json(
                                "[1701011200, '1701011200000', '2026-12-29T00:30:00', 20260701143000, '2026-12-29T14:30:00-05:00']"));
        // another entry may overtake one that waits behind a rejected message
        db.await("SELECT count(*) FROM times", "5");
        probe.publish("utc", "1701011200").publish("utc", "2026-12-29 14:30:00");
        db.await("SELECT at, d, t, raw FROM times ORDER BY id", """
        2023-11-26 15:06:40\t2023-11-26\t16:06:40\t1701011200
        2023-11-26 15:06:40\t2023-11-26\t16:06:40\t1701011200000
        2026-12-28 23:30:00\t2026-12-29\t00:30:00\t2026-12-29T00:30:00
        2026-07-01 12:30:00\t2026-07-01\t14:30:00\t20260701143000
        2026-12-29 19:30:00\t2026-12-29\t20:30:00\t2026-12-29T14:30:00-05:00
        2023-11-26 15:06:40\tNULL\tNULL\tNULL
        2026-12-29 14:30:00\tNULL\tNULL\tNULL""");
        assertThat(probe.nextReason()).contains("remote.columns.at: expected Unix time or ISO 8601");
        assertThat(broker.process.output()).contains("Column at of table times received a time without an offset");
    }

    @Test
    void eachItemBecomesAPoint() throws Exception {
        try (InfluxServer db = new InfluxServer(data);
                Probe probe = new Probe("device", broker.port(), "dead")) {
            broker.set(
                    INFLUX,
                    bridge("db", db.keys() + "; dead_letter_topic = 'dead'")
                            + entry(
                                    "local.topic_filter = 'timed'; local.for_each = 'payload'; local.time_zone = '+01:00'; remote.measurement = 'timed'; remote.time = 'key'; remote.fields.v = 'item'")
                            + entry(
                                    "local.topic_filter = 'plain'; local.for_each = 'payload'; remote.measurement = 'plain'; remote.fields.v = 'item'"));
            probe.publish("timed", json("{'1970-01-01 01:00:01': 1, '1970-01-01 01:00:02': 2}"));
            for (int i = 0; i < 20; i++) {
                probe.publish("plain", "[1, 1, 1]");
            }
            assertThat(probe.publish("plain", json("[1, 'warm']")).nextReason())
                    .contains("item 1: remote.fields.v: field type conflict");
            broker.await(INFLUX + "/db", "sent", 21);
            assertThat(db.query("SELECT v FROM timed")).hasToString("[[1,1],[2,2]]");
            assertThat(db.query("SELECT count(v) FROM plain")).hasToString("[[0,60]]");
            broker.set(INFLUX, "");
        }
    }

    @Test
    void thePreviewShowsEachRow() throws Exception {
        assertThat(preview(SQL, "jdbc:mariadb://127.0.0.1/db", "columns.v", "item", "[1, 2]"))
                .contains("{\\\"v\\\":1}\\n{\\\"v\\\":2}");
        assertThat(preview("egress-http", "http://127.0.0.1/", "payload", "item * 2", "[1, 2]"))
                .contains("\"2,4\"");
        assertThat(preview("egress-http", "http://127.0.0.1/", "payload", "item", "[]"))
                .contains("no items");
    }

    private static String preview(String plugin, String url, String key, String value, String payload)
            throws Exception {
        Object bridge = Map.of(
                "url",
                url,
                "entries.0.local.topic_filter",
                "t",
                "entries.0.local.for_each",
                "payload",
                "entries.0.remote." + key,
                value);
        Object request = Map.of("plugin", "rmqtt-bridge-" + plugin, "bridge", bridge, "topic", "t", "payload", payload);
        return broker.api
                .call("POST", "/bridges/preview", new Gson().toJson(request))
                .text();
    }
}
