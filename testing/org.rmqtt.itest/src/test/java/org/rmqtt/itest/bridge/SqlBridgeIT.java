package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.Bridged.bridge;
import static org.rmqtt.itest.bridge.Bridged.entry;

import com.google.gson.JsonArray;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.load.HeavyLoad;

@Tag("long")
@HeavyLoad
class SqlBridgeIT {
    private static final int TENTH = Outages.ALL / 10;
    private static final String PLUGIN = "egress-sql";
    private static final String BRIDGE = PLUGIN + "/db";
    private static final String NUMBERS =
            entry("local.topic_filter = 'n/#'; remote.table = 'numbers'; remote.columns.n = 'payload'");

    @TempDir
    Path directory;

    @TempDir
    Path data;

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mariadb"})
    void rowsAreMappedAndInsertedOnce(String kind) throws Exception {
        try (SqlServer db = new SqlServer(kind, data);
                Bridged broker = new Bridged(directory, PLUGIN).start()) {
            db.query(
                    "CREATE TABLE numbers (n int); CREATE TABLE latest (device varchar(9) PRIMARY KEY, value int CHECK (value < 100), alarm boolean);"
                            + "CREATE TABLE readings (id serial, at " + (db.isPostgres() ? "timestamp" : "datetime")
                            + ", device text, value double precision)");
            broker.set(
                    PLUGIN,
                    bridge("db", db.keys() + "; dead_letter_topic = 'dead'")
                            + NUMBERS
                            + entry("local.topic_filter = 'raw/#'")
                            + entry(
                                    "local.topic_filter = 'plant/+'; local.when = '!has(payload.skip)'; remote.table = 'readings'; remote.columns = {at = 'time(payload.ts)', device = 'levels[1]', value = 'payload.value'}")
                            + entry(
                                    "local.topic_filter = 'latest/+'; remote.table = 'latest'; remote.key = 'device'; remote.columns = {device = 'levels[1]', value = 'payload', alarm = 'payload > 2'}"));
            broker.await(BRIDGE, "state", "connected");
            assertThat(broker.order(BRIDGE, "test").get("ok").getAsBoolean()).isTrue();
            try (Probe probe = new Probe("device", broker.port(), "dead")) {
                theDefaultTableAcceptsEverything(db, probe);
                badRowsDoNotFailTheirBatch(db, broker, probe);
                aBrokenTableIsWaitedFor(db, broker, probe);
            }
            crashesRepeatNothing(db, broker);
            deadLettersOutlastCrashesAndCanBeRetried(db, broker);
            assertThat(broker.process.output()).doesNotContain("db-secret");
        }
    }

    private static void theDefaultTableAcceptsEverything(SqlServer db, Probe probe) {
        probe.publish("raw/1", "21.5")
                .publish("raw/2", "');\n\"\\ 😀")
                .publish("raw/3", "a\0")
                .publish("raw/4", "x".repeat(1 << 20))
                .publish("raw/5", new byte[] {(byte) 0xFF});
        db.await("SELECT topic, left(payload, 9), value, length(bytes) FROM mqtt_messages ORDER BY topic", """
        raw/1\t21.5\t21.5\tNULL
        raw/2\t');\n"\\ 😀\tNULL\tNULL
        raw/3\tNULL\tNULL\t2
        raw/4\txxxxxxxxx\tNULL\tNULL
        raw/5\tNULL\tNULL\t1""");
    }

    private static void badRowsDoNotFailTheirBatch(SqlServer db, Bridged broker, Probe probe) throws Exception {
        broker.order(BRIDGE, "pause");
        broker.await(BRIDGE, "state", "paused");
        Stream.of(
                        "{'ts': 1700000000, 'value': 21}",
                        "{'ts': 1700000000, 'value': 'warm'}",
                        "{'ts': 1700000000000, 'value': '21.5'}",
                        "{'ts': 1}",
                        "{'skip': 1}",
                        "[".repeat(1 << 20),
                        "{'ts': '2023-11-14T23:13:20+01:00', 'value': NaN}",
                        "{'ts': 1700000000, 'value': [[1]]}",
                        "{'ts': 1700000000, 'value': 22}")
                .forEach(json -> probe.publish("plant/o'x", json.replace('\'', '"')));
        probe.publish("latest/a", "1")
                .publish("latest/b", "2")
                .publish("latest/a", "3")
                .publish("latest/a", "100")
                .publish("latest/b", "2");
        broker.order(BRIDGE, "resume");

        db.await(
                "SELECT at, device, value FROM readings ORDER BY id",
                Stream.of("21", "21.5", "NULL", "22")
                        .map("2023-11-14 22:13:20\to'x\t"::concat)
                        .collect(Collectors.joining("\n")));
        db.await("SELECT device, value FROM latest WHERE alarm = (value > 2) ORDER BY device", "a\t3\nb\t2");
        broker.await(BRIDGE, "filtered", 1);
        broker.await(BRIDGE, "refused", 5);
        StringBuilder reasons = new StringBuilder();
        for (int i = 0; i < 5; i++) {
            reasons.append(probe.nextReason());
        }
        assertThat(reasons.toString().toLowerCase(Locale.ROOT))
                .contains(
                        "warm",
                        "remote.columns.value: key 'value' is not present",
                        "nesting depth",
                        "[[1]]",
                        "constraint");
    }

    /** A constraint that no row meets has the error code of a bad row. */
    private static void aBrokenTableIsWaitedFor(SqlServer db, Bridged broker, Probe probe) throws Exception {
        db.query("DELETE FROM readings; ALTER TABLE readings ADD CONSTRAINT closed CHECK (value < 0)");
        List<String> values = Numbers.texts(0, 20);
        values.forEach(value -> probe.publish("plant/1", "{\"ts\": 1700000000, \"value\": " + value + "}"));
        broker.await(BRIDGE, "state", "down");
        assertThat(broker.order(BRIDGE, "test").toString()).contains("accepted no message", "closed");

        db.query("ALTER TABLE readings DROP CONSTRAINT closed");

        db.await("SELECT value FROM readings ORDER BY id", String.join("\n", values));
        assertThat(broker.await(BRIDGE, "state", "connected").get("refused").getAsInt())
                .isEqualTo(5);
    }

    private static void deadLettersOutlastCrashesAndCanBeRetried(SqlServer db, Bridged broker) throws Exception {
        String path = Bridged.path(BRIDGE) + "/dead-letters";
        JsonArray letters = Bridged.await(
                        broker.api,
                        path,
                        page -> page.object().getAsJsonArray("items").size() == 5)
                .object()
                .getAsJsonArray("items");
        String first = letters.get(0).getAsJsonObject().get("letter").getAsString();
        assertThat(broker.api.call("DELETE", path + "?letter=" + first, null).text())
                .isEqualTo("{\"dropped\":1}");
        assertThat(broker.api.call("DELETE", path + "?letter=" + first, null).status())
                .isEqualTo(404);
        assertThat(broker.api.call("DELETE", path + "?letter=", null).status()).isEqualTo(400);
        broker.await(BRIDGE, "dead_letters", 4);
        db.query("DROP TABLE latest; CREATE TABLE latest (device varchar(9) PRIMARY KEY, value int, alarm boolean)");

        assertThat(broker.order(BRIDGE, "dead-letters/retry").get("retried").getAsInt())
                .isEqualTo(4);

        db.await("SELECT device, value FROM latest", "a\t100");
    }

    private void crashesRepeatNothing(SqlServer db, Bridged broker) throws Exception {
        Numbers.publish(broker.port(), "n", 1, Numbers.texts(0, 4 * TENTH), db::crashAndRestart);
        broker.process.close();
        broker.start().order(BRIDGE, "pause");
        broker.await(BRIDGE, "state", "paused");
        Numbers.publish(broker.port(), "n", 1, Numbers.texts(4 * TENTH, 9 * TENTH), () -> {});
        broker.process.close();
        Tools.run(directory, "cp", "-a", "data/sessions", "before");
        broker.start();
        db.await("SELECT count(DISTINCT n) FROM numbers", Integer.toString(9 * TENTH));

        // the worst crash: the journal has none of the acknowledgements
        broker.process.close();
        Tools.run(directory, "sh", "-ec", "rm -r data/sessions; mv before data/sessions");
        Numbers.publish(broker.start().port(), "n", 1, Numbers.texts(9 * TENTH, Outages.ALL), () -> {});
        broker.await(BRIDGE, row -> row.get("sent").getAsInt() >= 6 * TENTH);
        assertEachOnce(db);
    }

    private static void assertEachOnce(SqlServer db) throws Exception {
        db.await("SELECT count(DISTINCT n) FROM numbers", Integer.toString(Outages.ALL));
        assertThat(db.query("SELECT count(*) FROM numbers")).isEqualTo(Integer.toString(Outages.ALL));
    }

    @Test
    @Tag("soak")
    void anotherNodeContinuesWhenTheBridgesNodeIsKilled() throws Exception {
        try (SqlServer postgres = new SqlServer("postgresql", data);
                SqlServer maria = new SqlServer("mariadb", Files.createDirectory(data.resolve("maria")));
                InfluxServer influx = new InfluxServer(data.resolve("influx"));
                ClusterNodes nodes = new ClusterNodes(directory, 3)) {
            postgres.query("CREATE TABLE numbers (n int)");
            maria.query("CREATE TABLE numbers (n int)");
            nodes.brokerKey(
                            "plugins.default_startups",
                            "['rmqtt-cluster-raft', 'rmqtt-http-api', 'rmqtt-bridge-egress-sql', 'rmqtt-bridge-egress-influxdb']")
                    .brokerKey("listener.tcp.external.max_inflight", "256")
                    .startAll();
            // node 1 has the bridges first, so it runs them all
            for (int node = 1; node <= 3; node++) {
                nodes.node(node)
                        .secure(
                                "rmqtt-bridge-" + PLUGIN,
                                bridge("db", postgres.keys()) + NUMBERS + bridge("maria", maria.keys()) + NUMBERS);
                nodes.node(node)
                        .secure("rmqtt-bridge-egress-influxdb", bridge("db", influx.keys()) + InfluxServer.NUMBERS);
                for (String bridge : List.of(BRIDGE, PLUGIN + "/maria", "egress-influxdb/db")) {
                    assertThat(BridgedClusterIT.runner(nodes, 1, bridge)).isEqualTo(1);
                }
            }

            Numbers.publish(nodes.port(2), "n", 1, Numbers.texts(0, Outages.ALL), () -> nodes.kill(1));

            assertEachOnce(postgres);
            assertEachOnce(maria);
            influx.awaitNumbers(Outages.ALL);
        }
    }
}
