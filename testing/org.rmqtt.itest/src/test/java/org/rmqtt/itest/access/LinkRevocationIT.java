package org.rmqtt.itest.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.json;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.bridge.SiteLinks;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.SmallDisk;
import org.rmqtt.test.support.Await;

/** A hub whose data directory is full still revokes grants, and persists that when the disk has room. */
@Tag("long")
class LinkRevocationIT {
    private static final String LINKS = "/bridges/rmqtt-link/";
    private static final String SECRET = "hush";
    private static final String DISABLE = json("{'enable': false}");
    private static final int DISK_MEGABYTES = 300;

    @TempDir
    Path directory;

    private static String grants() throws Exception {
        StringBuilder all = new StringBuilder();
        for (String name : List.of("plant", "shop", "mill")) {
            String hash = HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest((SECRET + name).getBytes(UTF_8)));
            all.append("[[grants]]\nname = '%s'\nsecret_hash = 'sha256:%s'\nin = ['up/#']\n".formatted(name, hash));
        }
        return all.toString();
    }

    private static Peer.Setup site(String name) {
        return SiteLinks.dialer("$link/" + name).resume().credentials(name, SECRET + name);
    }

    @Test
    void onASingleHubThatCannotWriteItsFileEither() throws Exception {
        SmallDisk disk = new SmallDisk(directory.resolve("data"), DISK_MEGABYTES);
        try (BrokerProcess hub = BrokerProcess.in(directory)
                .by(disk.wrapper())
                .key("plugins.default_startups", "['rmqtt-link', 'rmqtt-http-api']")
                .plugin("rmqtt-link", grants())
                .start()) {
            // a directory in the place of the temporary file makes each write fail
            Files.createDirectories(directory.resolve("config/plugins/rmqtt-link.toml.new/occupied"));

            revokeOnAFullDisk(hub, disk.of(hub.pid()));

            assertThat(Path.of("/proc/" + hub.pid() + "/root" + directory, "data/config/overrides"))
                    .content()
                    .contains("grants.0.name", "grants.1.enable");
        }
    }

    @Test
    @Tag("soak")
    void onAClusterNode() throws Exception {
        try (ClusterNodes nodes = new ClusterNodes(directory, 3)
                .withoutFailureDetection()
                .smallDataDisk(1, DISK_MEGABYTES)
                .brokerKey("plugins.default_startups", "['rmqtt-cluster-raft', 'rmqtt-link', 'rmqtt-http-api']")) {
            for (int node = 1; node <= 3; node++) {
                Path plugins = Files.createDirectories(directory.resolve("node" + node + "/config/plugins"));
                Files.writeString(plugins.resolve("rmqtt-link.toml"), grants());
            }
            nodes.startAll();

            revokeOnAFullDisk(nodes.node(1), nodes.disk(1));

            for (int node = 1; node <= 3; node++) {
                Path file = directory.resolve("node" + node + "/config/plugins/rmqtt-link.toml");
                Await.until(
                        file + " has no removed grant",
                        () -> !Files.readString(file).contains("plant"));
                assertThat(file).content().contains("shop", "mill");
            }
        }
    }

    private static void revokeOnAFullDisk(BrokerProcess hub, SmallDisk disk) throws Exception {
        Api api = new Api(hub);
        api.await(LINKS + "mill", answer -> answer.status() == 200);
        try (Peer plant = site("plant").connect(hub.port());
                Peer shop = site("shop").connect(hub.port());
                Peer mill = site("mill").connect(hub.port())) {
            disk.fill();

            assertNotPersisted(api.call("DELETE", LINKS + "plant", null));
            assertThat(plant.closedWith()).isNotZero();
            assertNotPersisted(api.call("PUT", LINKS + "shop", DISABLE));
            assertThat(shop.closedWith()).isNotZero();
            // this must not take the place of the removal
            assertNotPersisted(api.call("PUT", LINKS + "plant", DISABLE));
            assertRefused(hub);
            api.await("/alarms", answer -> alarms(answer).contains("rmqtt-link/plant is in effect but not persisted"));
            mill.ping();

            disk.free();

            api.await("/alarms", answer -> !alarms(answer).contains("revocation"));
            api.await("/plugins/1/rmqtt-link/config", answer -> !answer.text().contains("plant"));
            assertRefused(hub);
            mill.ping();
        }
        assertThat(api.call("PUT", LINKS + "shop", json("{'enable': true}")).status())
                .isEqualTo(200);
        Await.until("the grant is enabled again", () -> code(hub.port(), site("shop")) == 0);
        assertThat(api.call("PUT", LINKS + "shop", DISABLE).text()).doesNotContain("error");
        assertRefused(hub);
    }

    private static String alarms(Api.Answer answer) {
        return answer.object().get("now").toString();
    }

    private static void assertRefused(BrokerProcess hub) throws Exception {
        assertThat(List.of(code(hub.port(), site("plant")), code(hub.port(), site("shop"))))
                .doesNotContain(0);
    }

    private static void assertNotPersisted(Api.Answer answer) {
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        assertThat(answer.text()).contains("\"node_id\":1,\"error\"");
    }
}
