package org.rmqtt.itest.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonArray;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.test.support.process.ChildProcess;

/** InfluxDB 1.x with the database {@code plant}. */
final class InfluxServer implements AutoCloseable {
    static final String NUMBERS = Bridged.entry(
            "local.topic_filter = 'n/#'; remote.measurement = 'numbers'; remote.fields.n = 'int(payload)'");

    private final String address = "127.0.0.1:" + BrokerProcess.freePort();
    private final Api http = new Api("http://" + address);
    private final ChildProcess server;

    InfluxServer(Path directory) throws Exception {
        Files.writeString(Files.createDirectories(directory).resolve("influxdb.conf"), """
        reporting-disabled = true
        reporting-enabled = false
        bind-address = "127.0.0.1:0"
        [meta]
        dir = "meta"
        [data]
        dir = "data"
        wal-dir = "wal"
        [http]
        bind-address = "%s"
        """.formatted(address));
        server = ChildProcess.in(directory, "influxd", "-config", "influxdb.conf")
                .readyOnOutput("Listening for signals")
                .start();
        query("CREATE DATABASE plant");
    }

    String keys() {
        return "url = 'http://" + address + "'; database = 'plant'";
    }

    JsonArray query(String query) throws IOException, InterruptedException {
        JsonArray series = http.beside("/query?db=plant&epoch=s&q=" + URLEncoder.encode(query, UTF_8))
                .object()
                .getAsJsonArray("results")
                .get(0)
                .getAsJsonObject()
                .getAsJsonArray("series");
        return series == null
                ? new JsonArray()
                : series.get(0).getAsJsonObject().getAsJsonArray("values");
    }

    void awaitNumbers(int count) {
        until(
                "all numbers are stored",
                () -> query("SELECT count(distinct(n)) FROM numbers").toString(),
                ("[[0," + count + "]]")::equals);
    }

    void crashAndRestart() throws Exception {
        server.close();
        server.start();
    }

    @Override
    public void close() {
        server.close();
    }
}
