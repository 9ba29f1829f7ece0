package org.rmqtt.auth.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.rmqtt.support.hash.HashKind;
import org.rmqtt.support.toml.Canonical;
import org.rmqtt.support.toml.StateFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The changes to users that a read-only password file cannot hold. Each stays in force until the user's line in that file is
 * edited. Not thread-safe; calls block.
 */
final class UserOverrides {
    private static final Logger LOG = LoggerFactory.getLogger(UserOverrides.class);

    /** By user name: the digest of the hash in the password file, a space, and the new hash or nothing. */
    private final StateFile file;

    UserOverrides(Path path) {
        file = new StateFile(path);
    }

    static UserOverrides in(Path dataDir) {
        return new UserOverrides(dataDir.resolve("config").resolve("users"));
    }

    /** The users of the password file with the changes. Forgets the changes that an edit has replaced. */
    Map<String, PasswordFile.User> over(Map<String, PasswordFile.User> configured) throws IOException {
        Map<String, String> stored = read();
        boolean isEdited = removeReplaced(stored, configured);
        // a file that is empty or missing for a moment must not bring deleted users back
        if (isEdited && !configured.isEmpty()) {
            try {
                file.write(stored);
            } catch (IOException e) {
                // the edit may remove a user, so it applies on a full disk too
                LOG.warn("Failed to write {}; retrying at the next change: {}", file.path(), e.toString());
            }
        }
        return apply(stored, configured);
    }

    /** The result of {@link #over}, without writing anything. */
    Map<String, PasswordFile.User> preview(Map<String, PasswordFile.User> configured) throws IOException {
        Map<String, String> stored = read();
        removeReplaced(stored, configured);
        return apply(stored, configured);
    }

    private static boolean removeReplaced(Map<String, String> stored, Map<String, PasswordFile.User> configured) {
        return stored.entrySet().removeIf(each -> !each.getValue().startsWith(base(configured, each.getKey())));
    }

    private static Map<String, PasswordFile.User> apply(
            Map<String, String> stored, Map<String, PasswordFile.User> configured) {
        Map<String, PasswordFile.User> users = new HashMap<>(configured);
        stored.forEach((name, change) -> {
            String hash = change.substring(base(configured, name).length());
            if (hash.isEmpty()) {
                users.remove(name);
            } else {
                users.put(name, new PasswordFile.User(hash, HashKind.of(hash)));
            }
        });
        return users;
    }

    /** Sets hashes, or removes users for null. A change that the password file already has needs no override. */
    void put(Map<String, String> hashes, Map<String, PasswordFile.User> configured) throws IOException {
        Map<String, String> stored = read();
        Map<String, String> next = new HashMap<>(stored);
        hashes.forEach((name, hash) -> {
            PasswordFile.User user = configured.get(name);
            if (Objects.equals(hash, user == null ? null : user.hash())) {
                next.remove(name);
            } else {
                next.put(name, base(configured, name) + Objects.requireNonNullElse(hash, ""));
            }
        });
        if (!next.equals(stored)) {
            file.write(next);
        }
    }

    /** Writes the overrides with further changes to another data directory. */
    void copyTo(Path dataDir, Map<String, String> hashes, Map<String, PasswordFile.User> configured)
            throws IOException {
        UserOverrides copy = in(dataDir);
        copy.file.write(read());
        copy.put(hashes, configured);
    }

    /** An editor may add or remove trailing spaces, and the entry of a deleted user ends with one. */
    private Map<String, String> read() throws IOException {
        Map<String, String> stored = file.read();
        stored.replaceAll((name, change) -> change.strip() + (change.strip().contains(" ") ? "" : " "));
        return stored;
    }

    boolean isEmpty() throws IOException {
        return file.read().isEmpty();
    }

    private static String base(Map<String, PasswordFile.User> configured, String name) {
        PasswordFile.User user = configured.get(name);
        return Canonical.digest(user == null ? null : user.hash()) + " ";
    }
}
