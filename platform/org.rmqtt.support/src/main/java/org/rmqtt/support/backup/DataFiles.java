package org.rmqtt.support.backup;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Declares which files of the data directory are disposable. A backup has all others, so the file of a new feature or of a third-party
 * plug-in needs no declaration. The manual's page on the data directory lists the same names.
 */
public final class DataFiles {
    /** The lock that a running node holds. */
    public static final String NODE_LOCK = ".lock";

    /** The lock that {@code rmqttd backup} and {@code rmqttd restore} hold. */
    public static final String BACKUP_LOCK = "backup.lock";

    /** Where a running node puts the snapshots for {@code rmqttd backup}. */
    public static final String STAGING = "backup.tmp";

    /** Exists while a restore changes files. A node does not start then, because its accounts or rules may be missing. */
    public static final String INCOMPLETE = "restore-incomplete";

    /** An empty file in a journal, whose modification time is that of its restore. */
    public static final String RESTORED = "restored";

    /** Top-level names that a restore leaves in place; {@code *} is any text. */
    public static final List<String> LOCAL = List.of(
            NODE_LOCK, BACKUP_LOCK, STAGING, INCOMPLETE, "admin-token", "bundles", "log", "lost+found", "replaced-*");

    /** Top-level names that describe an earlier process or state, which a restore therefore removes. */
    public static final List<String> TRANSIENT = List.of(
            NodeLayout.FILE,
            "felix-cache",
            "shell",
            "http-keystore.p12",
            "http-api-backup",
            "http-api-logins",
            "redis.id",
            "cluster.request*",
            "cluster.answer*",
            "rmqtt-backup");

    /** Names at any depth. Reading a lock file would also release the node's lock on it. */
    public static final List<String> TEMPORARY = List.of("*.tmp", "*.new", "*.lock", "lock");

    /** Names in a journal, and in a directory to which a restore has moved files. */
    public static final List<String> IN_STORES = List.of("ballast", RESTORED, "*.index", "replaced-*", "lost+found");

    static final String SESSIONS = "sessions";
    static final String MESSAGES = "messages";
    static final String RAFT = "raft";
    static final String SNAPSHOT = "cluster.snapshot";

    /** The copy of a stopped node's Raft storage. It has not the name of the storage, because a stale vote must never be used. */
    static final String RAFT_COPY = "cluster.raft";

    private static final Pattern IS_LOCAL = anyOf(LOCAL);
    private static final Pattern IS_TRANSIENT = anyOf(TRANSIENT);
    private static final Pattern IS_TEMPORARY = anyOf(TEMPORARY);
    private static final Pattern IS_DISPOSABLE_IN_STORE = anyOf(IN_STORES);

    private DataFiles() {}

    private static Pattern anyOf(List<String> globs) {
        return Pattern.compile(
                globs.stream()
                        .map(glob -> Pattern.quote(glob).replace("*", "\\E.*\\Q"))
                        .collect(Collectors.joining("|")),
                Pattern.DOTALL);
    }

    /** For the path of a file or directory relative to the data directory, with slashes. */
    public static boolean isDisposable(String path) {
        String[] names = path.split("/", -1);
        if (isLocal(path) || IS_TRANSIENT.matcher(names[0]).matches()) {
            return true;
        }
        boolean isStore = List.of(SESSIONS, MESSAGES, RAFT_COPY).contains(names[0]);
        if (isStore
                && names.length > 1
                && IS_DISPOSABLE_IN_STORE.matcher(names[1]).matches()) {
            return true;
        }
        // logs that the node has put aside
        return (names[0].equals(RAFT_COPY) && names.length > 1 && names[1].equals("former"))
                || List.of(names).stream().anyMatch(IS_TEMPORARY.asMatchPredicate());
    }

    static boolean isLocal(String path) {
        return IS_LOCAL.matcher(path.split("/", 2)[0]).matches();
    }

    /** The state from which a restore can create a new cluster. */
    static boolean isClusterState(String path) {
        return path.startsWith(SNAPSHOT) || path.split("/", 2)[0].equals(RAFT_COPY);
    }
}
