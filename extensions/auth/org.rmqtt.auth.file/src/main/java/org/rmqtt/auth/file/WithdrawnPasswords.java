package org.rmqtt.auth.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.rmqtt.api.config.OwnerFile;

/**
 * The digests of the entries that were removed from a password file, or replaced in it, on this node alone. The Raft log may still have them,
 * and must not bring them back. They lie beside the password file, so they outlast the data directory, and go when a container's files are
 * reset. A password that is set again has a new salt, and so another digest.
 */
final class WithdrawnPasswords {
    /** As many as a generated fleet has users. The oldest go first. */
    private static final int MAX_ENTRIES = 200_000;

    private static final int DIGEST_CHARS = 32;

    private final PasswordFile file;
    private final Path path;

    WithdrawnPasswords(PasswordFile file) {
        this.file = file;
        path = file.path().resolveSibling(file.path().getFileName() + ".withdrawn");
    }

    /** Records the entries that an edit has removed or replaced. */
    void record(Map<String, PasswordFile.User> before, Map<String, PasswordFile.User> after) throws IOException {
        List<String> withdrawn = before.entrySet().stream()
                .filter(user -> !user.getValue().equals(after.get(user.getKey())))
                .map(user -> digest(user.getKey(), user.getValue().hash()))
                .toList();
        if (!withdrawn.isEmpty()) {
            EditLock.during(file.path(), () -> append(withdrawn));
        }
    }

    private boolean append(List<String> withdrawn) throws IOException {
        Set<String> all = read();
        boolean isChanged = all.addAll(withdrawn);
        if (isChanged) {
            String text = all.stream()
                    .skip(Math.max(0, all.size() - MAX_ENTRIES))
                    .collect(Collectors.joining("\n", "", "\n"));
            OwnerFile.write(path, text.getBytes(ISO_8859_1));
            ServiceOwner.transfer(path, ServiceOwner.DEFAULT_USER);
        }
        return isChanged;
    }

    /** The changes of the cluster that restore no withdrawn entry. A null hash removes its user. */
    Map<String, String> filter(Map<String, String> changes) throws IOException {
        Set<String> withdrawn = read();
        Map<String, String> rest = new HashMap<>(changes);
        rest.entrySet()
                .removeIf(
                        user -> user.getValue() != null && withdrawn.contains(digest(user.getKey(), user.getValue())));
        return rest;
    }

    private Set<String> read() throws IOException {
        return new LinkedHashSet<>(Files.exists(path) ? Files.readAllLines(path, ISO_8859_1) : List.of());
    }

    private static String digest(String name, String hash) {
        return Sha256.hex(name + ":" + hash).substring(0, DIGEST_CHARS);
    }
}
