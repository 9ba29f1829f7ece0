package org.rmqtt.acl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises an alarm if a node that had rules starts with the built-in ones, as after the loss of its file. An empty file exists while rules
 * are configured. Thread-safe, but only one thread may configure.
 */
final class RulesMarker {
    private static final Logger LOG = LoggerFactory.getLogger(RulesMarker.class);

    private final Path file;
    private boolean hadRules;
    private volatile boolean areRulesLost;

    RulesMarker(Path dataDir) {
        file = dataDir.resolve("acl-rules-configured");
    }

    /** A removal from a running node is deliberate. Blocks. */
    void configure(boolean hasRules) {
        try {
            if (hasRules && Files.notExists(file)) {
                Files.createFile(file);
            } else if (!hasRules && hadRules) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            LOG.debug("Failed to update {}", file, e);
        }
        hadRules = hasRules;
        areRulesLost = !hasRules && Files.exists(file);
        conditions().forEach(condition -> LOG.warn(condition.text()));
    }

    List<Condition> conditions() {
        return areRulesLost
                ? List.of(new Condition(
                        AlarmKind.CONFIGURATION,
                        "lost access rules",
                        "The access rules are missing, so the built-in rules apply, which allow almost everything."
                                + " Restore rmqtt-acl.toml, or delete " + file + " and restart the node"))
                : List.of();
    }
}
