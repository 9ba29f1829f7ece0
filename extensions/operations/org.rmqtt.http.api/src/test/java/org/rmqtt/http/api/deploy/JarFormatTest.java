package org.rmqtt.http.api.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.http.api.figures.TaskFigures;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.RecordedNetwork;
import org.rmqtt.test.support.format.Sample;
import org.rmqtt.test.support.format.Stub;

class JarFormatTest {
    @TempDir
    Path uploads;

    /** The jar is uncompressed and has a fixed time, so that its digest is constant. */
    private BundleJar jar(int version) throws IOException {
        byte[] manifest = ("Bundle-SymbolicName: example\nBundle-Version: " + version + "\n").getBytes(UTF_8);
        CRC32 checksum = new CRC32();
        checksum.update(manifest);
        ZipEntry entry = new ZipEntry("META-INF/MANIFEST.MF");
        entry.setMethod(ZipEntry.STORED);
        entry.setSize(manifest.length);
        entry.setCrc(checksum.getValue());
        entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
        Path file = uploads.resolve(version + ".jar");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(file))) {
            out.putNextEntry(entry);
            out.write(manifest);
        }
        return BundleJar.read(file);
    }

    @FormatSample(
            file = "uploaded-jars/rollout.txt",
            writers = {JarEndpoints.class, JarReceiver.class, JarRollout.class, JarStore.class})
    void rollout(Sample sample, @TempDir Path data) throws IOException {
        Map<Object, String> properties = Map.of(
                "rmqtt.data.dir", data.toString(),
                "rmqtt.bundles.dir", data.toString(),
                "felix.fileinstall.dir",
                        Files.createDirectory(data.resolve("plugins")).toString());
        Stub.Answer property = call -> properties.get(call[0]);
        BundleContext context =
                Stub.of(BundleContext.class, Map.of("getProperty", property, "getBundles", new Bundle[0]));
        Configuration settings = Stub.of(
                Configuration.class,
                Map.of(
                        "getProperties",
                        FrameworkUtil.asDictionary(Map.of("allow_upload", true, "max_upload_size", "1MB"))));
        NodeQueries queries = new NodeQueries(1, null, new TaskFigures(null, null));
        new JarEndpoints(
                        context,
                        Stub.of(ConfigurationAdmin.class, Map.of("getConfiguration", settings)),
                        queries,
                        data.resolve("previous"))
                .addTo(new ArrayList<>());
        new JarRollout(queries).deploy(jar(1));

        RecordedNetwork network = new RecordedNetwork(sample);
        queries.use(network.as(PeerNetwork.class, Json.bytes(Json.of("answer", Json.of("changed", 1))), 2L));
        sample.mask("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}", "<uuid>");
        assertThat(new JarRollout(queries).deploy(jar(2)).sum("changed")).isEqualTo(2);
        sample.addFileNames(data);
        for (String what : List.of("jars", "jar.abort")) {
            network.receive(
                    "rmqtt-http-api",
                    new PeerNetwork.Question(2, Json.bytes(Json.of("what", what, "with", Json.of("id", "")))));
        }
        assertThat(new JarRollout(queries).remove("example").sum("changed")).isEqualTo(2);
    }
}
