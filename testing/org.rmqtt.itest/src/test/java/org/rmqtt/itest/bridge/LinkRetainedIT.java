package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.SiteLinks.PLUGIN;
import static org.rmqtt.itest.bridge.SiteLinks.grant;
import static org.rmqtt.itest.bridge.SiteLinks.link;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;

/** Retained messages across a link whose grant has a prefix within a tenant. The hub's clients connect to that tenant. */
@Tag("soak")
@Execution(ExecutionMode.SAME_THREAD)
class LinkRetainedIT {
    private static final String BOTH = "'t/#'";
    private static final String PREFIX = "plants/7/";

    /** The payload 80 in Base64. */
    private static final String EIGHTY = "ODA=";

    private static Bridged hub;
    private static Bridged site;
    private static int tenantPort;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        tenantPort = BrokerProcess.freePort();
        hub = new Bridged(directory.resolve("hub"));
        hub.builder()
                .plugin("rmqtt-acl", SiteLinks.RULES)
                .key("listener.tcp.acme.addr", "'127.0.0.1:" + tenantPort + "'")
                .key("listener.tcp.acme.allow_anonymous", "true")
                .plugin(
                        "rmqtt-tenants",
                        "allow_without_tenant = true\n[[tenants]]\nname = 'acme'\nlisteners = ['tcp.acme']")
                .plugin(
                        PLUGIN,
                        grant("plant", BOTH, BOTH) + "prefix = '" + PREFIX + "'\nlinger = '1s'\n"
                                + grant("old", "'old/#'", ""));
        site = new Bridged(directory.resolve("site"));
        site.builder().plugin(PLUGIN, plant("") + link("old", tenantPort, "", "'old/#'"));
        hub.start();
        site.start();
    }

    private static String plant(String more) {
        return link("plant", tenantPort, BOTH, BOTH) + "linger = '1s'\n" + more;
    }

    @AfterAll
    static void stop() {
        site.close();
        hub.close();
    }

    private static void setPaused(boolean isPaused) throws Exception {
        site.process.secure(PLUGIN, plant("paused = " + isPaused + "\n") + link("old", tenantPort, "", "'old/#'"));
        SiteLinks.await(site.api, "plant", "state", isPaused ? "paused" : "connected");
    }

    private static void awaitRetained(Bridged broker, String filter, String... topics) {
        Bridged.await(
                broker.api,
                "/retains?topic_filter=" + filter,
                answer -> answer.text().split("msg_id", -1).length == topics.length + 1
                        && List.of(topics).stream().allMatch(answer.text()::contains));
    }

    @Test
    void aNewFilterGetsOnlyTheValuesThatItsSideLacks() throws Exception {
        try (Peer office = Peer.of(5, "office").connect(tenantPort);
                Peer machine = Peer.of(5, "machine").connect(site.port())) {
            office.retain(PREFIX + "t/new/press/order", 2, "make 100");
            office.retain(PREFIX + "t/new/oven", 0, "200");
            office.retain("t/new/outside", 1, "secret");
            machine.subscribe("t/new/press/#", 2);
            Peer.Delivery order = machine.take();
            assertThat(order).matches(got -> got.qos() == 2 && got.isRetained());
            assertThat(order.props().toString()).doesNotContain("$link");

            machine.subscribe("t/new/#", 2);
            assertThat(machine.take().topic()).as("the copy of this side").isEqualTo("t/new/press/order");
            assertThat(machine.take()).matches(got -> got.topic().equals("t/new/oven") && got.qos() == 0);
            office.publish(PREFIX + "t/new/end", 1, "end");
            assertThat(machine.take().text()).isEqualTo("end");
        }
    }

    @Test
    void theLaterWriteWinsAndRemovalsThroughTheApiCross() throws Exception {
        String atHub = "$tenant/acme/" + PREFIX + "t/two/";
        try (Peer office = Peer.of(5, "office").connect(tenantPort);
                Peer operator = Peer.of(5, "operator").connect(site.port());
                Peer hubPanel = Peer.of(5, "panel").connect(tenantPort);
                Peer sitePanel = Peer.of(5, "panel").connect(site.port())) {
            office.retain(PREFIX + "t/two/a", 1, "a");
            operator.retain("t/two/b", 1, "b");
            hubPanel.subscribe(PREFIX + "t/two/#", 1);
            sitePanel.subscribe("t/two/#", 1);
            awaitRetained(hub, atHub + "%23", "two/a", "two/b");
            awaitRetained(site, "t/two/%23", "two/a", "two/b");

            site.api.call("DELETE", "/retains?topic=t/two/b", null);
            awaitRetained(hub, atHub + "%23", "two/a");

            setPaused(true);
            site.api.call("DELETE", "/retains?topic=t/two/a", null);
            office.retain(PREFIX + "t/two/limit", 1, "70");
            operator.retain("t/two/limit", 1, "80");
            setPaused(false);
            awaitRetained(hub, atHub + "%23", "two/limit");
            Bridged.await(
                    hub.api,
                    "/retains?topic_filter=" + atHub + "limit",
                    answer -> answer.text().contains(EIGHTY));
            while (!sitePanel.take().text().equals("70")) {
                // the earlier write is delivered too
            }
            assertThat(site.api.get("/retains?topic_filter=t/two/%23").text())
                    .contains(EIGHTY)
                    .doesNotContain("two/a");
        }
    }

    @Test
    void copiesGoWithTheirGrantAndOriginalsStay() throws Exception {
        try (Peer office = Peer.of(5, "office").connect(tenantPort);
                Peer device = Peer.of(5, "device").connect(site.port())) {
            office.retain("old/own", 1, "1");
            device.retain("old/copy", 1, "1");
            device.retain("old/more", 1, "1");
            office.subscribe("old/#", 1);
            awaitRetained(hub, "$tenant/acme/old/%23", "old/own", "old/copy", "old/more");

            String plant = grant("plant", BOTH, BOTH) + "prefix = '" + PREFIX + "'\nlinger = '1s'\n";
            String narrowed = plant + grant("old", "'old/copy'", "");
            hub.process.secure(PLUGIN, narrowed);
            awaitRetained(hub, "$tenant/acme/old/%23", "old/own", "old/copy");
            hub.process.secure(PLUGIN, narrowed + "tenant = 'globex'\n");
            awaitRetained(hub, "$tenant/acme/old/%23", "old/own");
            hub.process.secure(PLUGIN, narrowed + "tenant = 'acme'\n");
            awaitRetained(hub, "$tenant/acme/old/%23", "old/own", "old/copy");
            hub.process.secure(PLUGIN, plant);
            awaitRetained(hub, "$tenant/acme/old/%23", "old/own");
            awaitRetained(site, "old/%23", "old/copy", "old/more");
        }
    }
}
