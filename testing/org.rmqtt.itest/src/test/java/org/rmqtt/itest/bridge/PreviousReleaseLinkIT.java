package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.SiteLinks.PLUGIN;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.bench.cluster.LinkProxy;
import org.rmqtt.itest.compare.Build;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.test.support.Await;

/** The sides of a link are updated from the previous release, and rolled back, one at a time and with a backlog. It builds that release. */
@Tag("soak")
class PreviousReleaseLinkIT {

    private static final String RELEASE = "c0602b3b";
    private static final String NAME = "plant";
    private static final int BATCH = 100;

    private record Way(Bridged from, Bridged to, String root) {}

    @TempDir
    Path directory;

    private List<Way> ways;
    private int sent;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void queuesAndRetainedValuesSurviveEachUpdateAndRollback(boolean isHubFirst) throws Exception {
        Path previous = Build.named(RELEASE).jar();
        int port = BrokerProcess.freePort();
        try (LinkProxy proxy = new LinkProxy(Duration.ZERO);
                Bridged hub = new Bridged(directory.resolve("hub"));
                Bridged site = new Bridged(directory.resolve("site"))) {
            hub.builder()
                    .plugin("rmqtt-acl", "rules = [['allow', {user = '" + NAME + "'}, 'connect'], ['allow', 'all']]")
                    .jar(previous)
                    .key("listener.tcp.external.addr", "'127.0.0.1:" + port + "'")
                    .plugin(PLUGIN, SiteLinks.grant(NAME, "'up/#'", "'down/#'"));
            site.builder().jar(previous).plugin(PLUGIN, SiteLinks.link(NAME, proxy.open(port), "'down/#'", "'up/#'"));
            ways = List.of(new Way(site.start(), hub.start(), "up"), new Way(hub, site, "down"));
            for (Way way : ways) {
                subscribe(way);
            }
            exchange(() -> {});

            List<Bridged> order = isHubFirst ? List.of(hub, site) : List.of(site, hub);
            for (Path jar : List.of(BrokerProcess.jar(), previous)) {
                for (Bridged broker : order) {
                    proxy.mode(LinkProxy.Mode.CUT, 0);
                    exchange(() -> {
                        broker.process.terminate();
                        broker.builder().jar(jar);
                        broker.start();
                        publish();
                        proxy.mode(LinkProxy.Mode.OPEN, 0);
                    });
                }
            }
            for (Way way : ways) {
                assertThat(Numbers.repeats(Numbers.collected(way.to().port(), way.root() + "/n", sent)))
                        .isEmpty();
            }
        }
    }

    private static void subscribe(Way way) throws Exception {
        Numbers.collect(way.to().port(), way.root() + "/n");
        Numbers.collect(way.to().port(), way.root() + "/state");
        SiteLinks.awaitRoute(way.from().api, NAME, way.root() + "/n", true);
        SiteLinks.awaitRoute(way.from().api, NAME, way.root() + "/state", true);
    }

    private void publish() throws Exception {
        for (Way way : ways) {
            Numbers.publish(way.from().port(), way.root() + "/n", 2, Numbers.texts(sent, sent + BATCH), () -> {});
            try (Peer client = Peer.of(5, "state").connect(way.from().port())) {
                client.retain(way.root() + "/state/" + sent, 1, "value");
            }
        }
        sent += BATCH;
    }

    /** Publishes, runs a step, and waits until both sides have all retained values and empty queues. */
    private void exchange(Numbers.Step step) throws Exception {
        publish();
        step.run();
        for (Way way : ways) {
            Await.until(
                    "the retained values have crossed",
                    () -> way.to().api.get("/retains?topic_filter=" + way.root() + "/state/%2B"),
                    answer -> answer.object().getAsJsonArray("items").size() == sent / BATCH);
            SiteLinks.await(way.from().api, NAME, "queue_messages", 0);
        }
    }
}
