package org.rmqtt.config.cluster;

import java.util.List;
import org.rmqtt.api.config.SettingsLog.Change;
import org.rmqtt.support.toml.Canonical;

/**
 * The removal of a key that grants access, until the log has it.
 *
 * @param path the key, which begins with its scope
 * @param id the same on all nodes, so that the log accepts it once
 * @param version the log's version when it was requested, or {@link #UNKNOWN_VERSION}
 * @param before the value that it removes; empty if that is unknown
 */
record Revocation(String path, long id, long version, String author, String before) {
    /** It was requested on a node that was not a member. */
    static final long UNKNOWN_VERSION = Long.MAX_VALUE;

    static Revocation decode(String encoded) {
        List<String> fields = ((List<?>) Canonical.parse(encoded))
                .stream().map(String::valueOf).toList();
        return new Revocation(
                fields.get(0),
                Long.parseLong(fields.get(1)),
                Long.parseLong(fields.get(2)),
                fields.get(3),
                fields.get(4));
    }

    /** As it is persisted and sent to other nodes. */
    String encode() {
        return Canonical.of(List.of(path, id, version, author, before));
    }

    /** For a node that is ahead of the one on which it was requested. */
    Revocation notBefore(long later) {
        return new Revocation(path, id, Math.max(version, later), author, before);
    }

    Change change() {
        return new Change(path, before.isEmpty() ? null : before, null);
    }

    long chars() {
        return change().size() + author.length();
    }
}
