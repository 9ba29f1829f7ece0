package org.rmqtt.api.config;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The versioned keys and values in the Raft log, a service of the core. Values may be secrets. Plug-ins use {@link ClusterConfig}, which
 * validates changes and applies them. Thread-safe.
 */
@ProviderType
public interface SettingsLog {
    /** The most characters in the keys and values of one revision. */
    int MAX_CHANGE_CHARS = 1 << 20;

    /** A key with its old and its new value; null means that it is not set. */
    record Change(String key, String before, String after) {
        /** The number of characters. */
        public long size() {
            return key.length() + (before == null ? 0L : before.length()) + (after == null ? 0 : after.length());
        }

        @Override
        public String toString() {
            return key;
        }
    }

    /** The changes that made one version. */
    record Revision(long version, long timeMillis, String author, List<Change> changes) {}

    /** The latest value of a key, or null if it was removed, with the version and the time of that change. */
    record Entry(String value, long version, long timeMillis) {
        @Override
        public String toString() {
            return "version " + version;
        }
    }

    /** Whether the node is a member of a Raft cluster. */
    boolean isAvailable();

    /** The latest version that this node has received; 0 before the first change. */
    long version();

    /** All keys that were ever changed. */
    Map<String, Entry> entries();

    /** The latest revisions, the oldest first. */
    List<Revision> history();

    /** Commits a revision and completes with its version; fails with an {@link IllegalStateException} if the cluster does not confirm it. */
    CompletionStage<Long> append(String author, List<Change> changes);

    /** The same, but idempotent: if the history has a revision with this id, it only completes with that version. */
    default CompletionStage<Long> append(long id, String author, List<Change> changes) {
        return append(author, changes);
    }
}
