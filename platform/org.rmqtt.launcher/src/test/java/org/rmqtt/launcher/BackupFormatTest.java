package org.rmqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.support.backup.ArchiveWriter;
import org.rmqtt.support.backup.Inventory;
import org.rmqtt.support.backup.Locks;
import org.rmqtt.support.backup.NodeLayout;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class BackupFormatTest {
    @FormatSample(
            file = "files-that-earlier-releases-ignore/backup.txt",
            writers = {ArchiveWriter.class, NodeLayout.class})
    void archiveAndLastStart(Sample sample, @TempDir Path temporary) throws IOException {
        Path root = temporary.toRealPath();
        Map<String, String> files = Map.of(
                "etc/rmqtt.toml", "http.key = '../tls.key'",
                "etc/passwd", "ada:hash",
                "etc/plugins/rmqtt-acl.toml", "rules = []",
                "tls.key", "key",
                "jars/limit.jar", "jar",
                "data/sessions/1.segment", "messages",
                "data/raft/log/group/current/log_1", "entries");
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.createDirectories(root.resolve(file.getKey()).getParent());
            Files.writeString(root.resolve(file.getKey()), file.getValue());
        }
        Path data = root.resolve("data");
        NodeLayout layout = new NodeLayout(
                data, root.resolve("etc/rmqtt.toml"), root.resolve("jars"), root, Map.of(NodeLayout.NODE_ID, "7"));
        layout.record();
        assertThat(NodeLayout.ofLastStart(data)).contains(layout);
        Path archive = root.resolve("node.zip");
        try (Locks locks = new Locks();
                OutputStream out = Files.newOutputStream(archive)) {
            ArchiveWriter.write(Inventory.ofStoppedNode(layout, locks), "1.2.3", Instant.EPOCH, out, line -> {});
        }

        sample.mask(Pattern.quote(root.toString()), "<root>");
        sample.addProperties(data, "last-start");
        try (ZipFile zip = new ZipFile(archive.toFile())) {
            sample.add(
                    "entries",
                    Collections.list(zip.entries()).stream()
                            .map(ZipEntry::getName)
                            .collect(Collectors.joining("\n")));
            Files.copy(zip.getInputStream(zip.getEntry("rmqtt-backup/manifest")), root.resolve("manifest"));
        }
        sample.addProperties(root, "manifest");
    }
}
