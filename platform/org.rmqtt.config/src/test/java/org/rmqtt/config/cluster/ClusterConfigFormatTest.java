package org.rmqtt.config.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.support.toml.Canonical;
import org.rmqtt.support.toml.StateFile;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.RecordedNetwork;
import org.rmqtt.test.support.format.Sample;
import org.rmqtt.test.support.format.Stub;

class ClusterConfigFormatTest {
    private static final LocalKeys LOCAL = new LocalKeys(List.of());

    private static ConfigScope scope(String value) {
        return Stub.of(ConfigScope.class, Map.of("name", "scope", "values", Map.of("key", value)));
    }

    @FormatSample(
            file = "operator-queries/drift.txt",
            writers = {DriftWatch.class, Fingerprint.class})
    void drift(Sample sample) {
        // A request whose sums are all 0 makes the peer list its keys.
        byte[] request = ByteBuffer.allocate(7 + 256 * Long.BYTES)
                .putShort((short) 5)
                .put("scope".getBytes(UTF_8))
                .array();
        byte[] response = new DriftWatch(() -> List.of(scope("other")), () -> LOCAL, Runnable::run).answer(request);
        sample.add("response " + DriftWatch.SUBJECT, response);

        DriftWatch watch = new DriftWatch(() -> List.of(scope("value")), () -> LOCAL, Runnable::run);
        PeerNetwork network = new RecordedNetwork(sample).as(PeerNetwork.class, response, 2L);
        watch.compare(network);
        watch.compare(network);
        assertThat(watch.conditions()).singleElement().asString().contains("scope/key");
    }

    @FormatSample(
            file = "cluster-configuration/receipts.txt",
            writers = {Applier.class, StateFile.class})
    void receipts(Sample sample, @TempDir Path data) throws IOException {
        Map<String, SettingsLog.Entry> entries = Map.of("scope/key", new SettingsLog.Entry("new", 3, 1000));
        assertThat(new Applier(data).applyAll(scope("old"), 3, entries, LOCAL)).isTrue();
        sample.addProperties(data, "cluster-config");
        assertThat(new Applier(data).applyAll(scope("new"), 3, entries, LOCAL))
                .as("applied again")
                .isFalse();
    }

    @FormatSample(
            file = "cluster-configuration/revocations.txt",
            writers = {PendingRevocations.class, Revocation.class})
    void revocations(Sample sample, @TempDir Path data) throws IOException {
        Revocation revocation = new Revocation("users/a \"b\"", -7, 3, "author", "hash", List.of());
        RevocationNode node = new RevocationNode(data, new RevocationNode.Cluster());
        byte[] request = revocation.encode().getBytes(UTF_8);
        sample.add("request " + PendingRevocations.SUBJECT, request);
        sample.add(
                "response " + PendingRevocations.SUBJECT,
                node.revocations.answer(request).join());
        sample.addProperties(data, "config/pending-revocations");
        assertThat(Revocation.decode(revocation.encode())).isEqualTo(revocation);

        List<SettingsLog.Change> changes = List.of(
                new SettingsLog.Change("settings/p/grants.1.enable", null, "false"),
                new SettingsLog.Change("settings/p/grants.1.in", "[\"a\"]", null));
        Revocation table = new Revocation("settings/p/plant", 8, 4, "author", "", changes);
        sample.add("request for a table", table.encode().getBytes(UTF_8));
        assertThat(Revocation.decode(table.encode())).isEqualTo(table);
    }

    @FormatSample(
            file = "cluster-configuration/edits.txt",
            writers = {WithdrawalWatch.class, AgreedEdits.class})
    void edits(Sample sample, @TempDir Path data) {
        RevocationNode.Cluster cluster = new RevocationNode.Cluster();
        RevocationNode node = new RevocationNode(data, cluster);
        node.grant("pump", "hash");
        node.poll();
        node.users.put("pump", "edited");
        byte[] response = Long.toString(Canonical.digest("edited")).getBytes(UTF_8);
        PeerNetwork network = new RecordedNetwork(sample).as(PeerNetwork.class, response, 2L);
        node.edits.compare(network);
        node.edits.compare(network);
        sample.add("response " + WithdrawalWatch.SUBJECT, response);
        sample.add("response for another entry", node.edits.answer("1".getBytes(UTF_8)));

        SettingsLog.Entry entry = new SettingsLog.Entry("hash", 3, 1000);
        List.of(
                        cluster.log.history().get(1).changes().get(0),
                        AgreedEdits.replacement("users/removed", entry, null),
                        AgreedEdits.release("users/differing", entry))
                .forEach(change -> sample.add(change.key(), change.after()));
    }

    @FormatSample(file = "cluster-configuration/changes.txt", writers = ClusterConfigSync.class)
    void changes(Sample sample, @TempDir Path directory) throws IOException {
        TestNode.Log log = new TestNode.Log();
        TestNode node = new TestNode(directory, log);
        Files.writeString(node.main, "");
        Files.writeString(node.plugin, "removed = 1\n");
        node.start();
        ClusterConfigSync sync = new ClusterConfigSync(
                Stub.of(BundleContext.class, Map.of("getProperty", directory.toString())),
                log,
                node,
                Stub.of(KeyCatalog.class),
                null);
        Map<String, Object> changes =
                new HashMap<>(Map.of("number", 5, "flag", true, "text", "a \"b\"", "list", List.of("a", 2)));
        changes.put("removed", null);
        try {
            sync.configure("author", TestNode.PLUGIN, changes)
                    .toCompletableFuture()
                    .join();
        } finally {
            sync.deactivate();
        }
        for (SettingsLog.Change change : log.history().get(0).changes()) {
            sample.add(change.key(), change.before() + " -> " + change.after());
        }
    }
}
