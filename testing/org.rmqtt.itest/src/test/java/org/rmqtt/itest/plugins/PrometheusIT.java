package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.Api.Answer;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.PrometheusServer;
import org.rmqtt.itest.fixture.Tools;

/** What a scraper of Prometheus gets. */
@Tag("long")
class PrometheusIT {
    @TempDir
    static Path directory;

    private static BrokerProcess broker;
    private static Api api;

    @BeforeAll
    static void start() throws IOException {
        broker = BrokerProcess.in(directory).plugin("rmqtt-http-api", "").start();
        api = new Api(broker);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    /** The parser is that of the project Prometheus. */
    @Test
    void prometheusReadsThePage() throws Exception {
        Path page = directory.resolve("metrics.txt");
        Answer answer = api.get("/metrics/prometheus");
        assertThat(answer.type()).startsWith("text/plain");
        Files.writeString(page, answer.text());
        String families = Tools.run(
                directory,
                "/usr/bin/python3",
                "-c",
                "from prometheus_client.parser import text_string_to_metric_families as p\n" + "for f in p(open('"
                        + page + "').read()): print(f.type, f.name, len(f.samples))");
        assertThat(families)
                .contains("counter rmqtt_messages_publish 1")
                .contains("gauge rmqtt_connections_count 1")
                .contains("histogram rmqtt_delivery_latency_seconds 19")
                .contains("histogram rmqtt_commit_latency_seconds 19")
                .contains("histogram rmqtt_forward_latency_seconds 19")
                .contains("gauge rmqtt_stats ")
                .contains("gauge rmqtt_nodes ");
        assertThat(api.get("/metrics/prometheus/sum").text()).contains("node=\"all\"");
        assertThat(api.get("/metrics/prometheus/sum").text()).contains("jvm_threads_live_threads{node=\"1\"}");
        assertThat(api.get("/metrics/prometheus/9").status()).isEqualTo(404);
    }

    @Test
    void everyPanelOfTheDashboardHasSomethingToShow() throws Exception {
        // so that there is a pause to show
        Tools.run(directory, "jcmd", Long.toString(broker.pid()), "GC.run");
        JsonArray panels = JsonParser.parseString(
                        Files.readString(BrokerProcess.root().resolve("run/grafana-dashboard.json")))
                .getAsJsonObject()
                .getAsJsonArray("panels");
        assertThat(panels).hasSizeGreaterThan(10);
        try (PrometheusServer prometheus = new PrometheusServer(directory, broker)) {
            for (JsonElement panel : panels) {
                for (JsonElement target : panel.getAsJsonObject().getAsJsonArray("targets")) {
                    prometheus.await(target.getAsJsonObject().get("expr").getAsString());
                }
            }
            assertThat(prometheus.await("rmqtt_build_info").toString())
                    .contains("\"version\":\"" + System.getProperty("rmqtt.version"));
            prometheus.await("process_cpu_usage > 0");
        }
    }

    /** Prometheus scrapes once a minute by default. Grafana's {@code $__rate_interval} assumes 15 s, so it does not qualify. */
    @Test
    void everyRangeOfTheDashboardSpansFourDefaultScrapes() throws IOException {
        assertThat(Pattern.compile("\\[([^]\\s]+)]\\)")
                        .matcher(Files.readString(BrokerProcess.root().resolve("run/grafana-dashboard.json")))
                        .results()
                        .map(range -> Duration.parse("PT" + range.group(1))))
                .isNotEmpty()
                .allMatch(range -> range.toMinutes() >= 4);
    }

    /** The parser is that of the project Prometheus, which is strict here. */
    @Test
    void openMetricsIsForWhoeverAsksForIt() throws Exception {
        Path page = directory.resolve("openmetrics.txt");
        Api scraper = new Api(
                broker, "Accept", "application/openmetrics-text;version=1.0.0;q=0.6,text/plain;version=0.0.4;q=0.5");
        Answer answer = scraper.get("/metrics/prometheus");
        assertThat(answer.type()).startsWith("application/openmetrics-text; version=1.0.0");
        Files.writeString(page, answer.text());
        String families = Tools.run(
                directory,
                "/usr/bin/python3",
                "-c",
                "from prometheus_client.openmetrics.parser import text_string_to_metric_families as p\n"
                        + "for f in p(open('" + page + "').read()): print(f.type, f.name, len(f.samples))");
        assertThat(families)
                .contains("counter rmqtt_messages_publish 1")
                .contains("gauge rmqtt_connections_count 1")
                .contains("histogram rmqtt_delivery_latency_seconds 19")
                .contains("gauge jvm_memory_used_bytes ")
                .contains("gauge process_cpu_usage 1")
                .contains("gauge system_cpu_count 1");
    }

    private static long waited(Answer metrics, String sample) {
        String start = "rmqtt_session_queue_length_" + sample + " ";
        return metrics.text()
                .lines()
                .filter(line -> line.startsWith(start))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(start.length())))
                .sum();
    }

    /** A message that was published is on its way: the loop of the session counts it when it comes to the queue. */
    @Test
    void theQueueIsMeasuredWheneverAMessageWaits() throws Exception {
        try (Client away = Client.durable("queue-away", broker.port())) {
            away.subscribe("queue/away", 1);
        }
        api.await(
                "/clients/queue-away",
                answer -> !answer.object().get("connected").getAsBoolean());
        Answer before = api.get("/metrics/prometheus");
        for (int i = 0; i < 7; i++) {
            api.post("/mqtt/publish", "{\"topic\":\"queue/away\",\"payload\":\"x\",\"qos\":1}");
        }
        String all = "count{node=\"1\"}";
        api.await("/metrics/prometheus", answer -> waited(answer, all) - waited(before, all) == 7);
        Answer after = api.get("/metrics/prometheus");
        String few = "bucket{node=\"1\",le=\"5.0\"}";
        assertThat(waited(after, few) - waited(before, few)).isEqualTo(5);
        String sum = "sum{node=\"1\"}";
        assertThat(waited(after, sum) - waited(before, sum)).isEqualTo(1 + 2 + 3 + 4 + 5 + 6 + 7);
    }
}
