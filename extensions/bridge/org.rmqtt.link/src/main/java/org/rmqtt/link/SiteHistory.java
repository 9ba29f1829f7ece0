package org.rmqtt.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.config.OwnerFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest instances of the plug-in that have dialed from this data directory, one per line and the newest first. Two copies of a directory
 * diverge at their next start, which a fixed id would not do. Thread-safe.
 */
final class SiteHistory {

    static final String FILE = "link-site";

    private static final Logger LOG = LoggerFactory.getLogger(SiteHistory.class);
    private static final int MAX_EARLIER = 32;

    private final Path file;
    private final String instance;

    /** Null until this instance dials. */
    private @Nullable List<String> earlier;

    SiteHistory(Path dataDir, String instance) {
        this.file = dataDir.resolve(FILE);
        this.instance = instance;
    }

    /** The first call blocks while it persists this instance. */
    synchronized SiteIdentity identity(ClusterView view, Duration retry) {
        if (earlier == null) {
            earlier = append();
        }
        return new SiteIdentity(
                instance,
                earlier,
                List.of(),
                Long.toString(view.nodeId()),
                view.clusterId(),
                view.member() ? view.nodes().stream().map(String::valueOf).toList() : List.of(),
                retry);
    }

    private List<String> append() {
        List<String> before = List.of();
        try {
            if (Files.exists(file)) {
                before = new String(Files.readAllBytes(file), UTF_8)
                        .lines()
                        .filter(SiteIdentity.TOKEN.asMatchPredicate())
                        .limit(MAX_EARLIER)
                        .toList();
            }
            List<String> lines = new ArrayList<>(before);
            lines.add(0, instance);
            OwnerFile.write(file, (String.join("\n", lines) + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            LOG.warn(
                    "Failed to update {}; after a restart, links may be refused until their linger has passed: {}",
                    file,
                    e.toString());
        }
        return before;
    }
}
