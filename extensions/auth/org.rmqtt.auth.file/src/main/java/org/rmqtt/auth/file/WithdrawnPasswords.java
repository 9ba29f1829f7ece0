package org.rmqtt.auth.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.rmqtt.api.config.OwnerFile;
import org.rmqtt.support.digest.Sha256;

/**
 * The entries that were removed from a password file, or replaced in it, on this node alone. The Raft log may still have them, and must not
 * bring them back. {@code FILE.loaded} has the digests of the entries that the node has last read, and {@code FILE.withdrawn} those that have
 * disappeared. Both lie beside the password file, so they outlast the data directory, and go when a container's files are reset. A password
 * that is set again has a new salt, and so another digest.
 */
final class WithdrawnPasswords {
    /** As many as a generated fleet has users. The oldest go first. */
    private static final int MAX_ENTRIES = 200_000;

    private static final int DIGEST_CHARS = 32;
    private static final String LOADED = ".loaded";
    private static final String WITHDRAWN = ".withdrawn";

    private final PasswordFile file;
    private final Path directory;
    private final Path fallback;

    /** For {@code rmqttd passwd}, which knows no data directory. */
    WithdrawnPasswords(PasswordFile file) {
        this(file, file.path().toAbsolutePath().resolveSibling("."));
    }

    /** {@code fallback} is the directory for the records of a file that is mounted by itself, or lies in a read-only directory. */
    WithdrawnPasswords(PasswordFile file, Path fallback) {
        this.file = file;
        this.fallback = fallback;
        directory = file.path().toAbsolutePath().resolveSibling(".");
    }

    /** Sets hashes in the password file, or removes users for null, and records what that withdraws. Returns whether any user existed. */
    boolean replace(Map<String, String> hashes) throws IOException {
        Map<String, String> before = file.exchange(hashes);
        withdraw(before.entrySet().stream()
                .filter(user -> !user.getValue().equals(hashes.get(user.getKey())))
                .map(user -> digest(user.getKey(), user.getValue()))
                .toList());
        return !before.isEmpty();
    }

    /**
     * Records the content of the password file, and withdraws the entries that it has lost since the previous call.
     *
     * @param replaced the entries that the node has replaced itself, which a rollback of that change may bring back
     */
    void recordLoaded(Map<String, PasswordFile.User> users, Map<String, PasswordFile.User> replaced)
            throws IOException {
        Set<String> now = digests(users);
        Set<String> before = read(LOADED);
        if (!before.equals(now)) {
            before.removeAll(now);
            before.removeAll(digests(replaced));
            withdraw(before);
            write(LOADED, now);
        }
        // an entry may have been withdrawn once, and put back by hand
        Set<String> restorable = digests(replaced);
        restorable.retainAll(read(WITHDRAWN));
        if (!restorable.isEmpty()) {
            EditLock.during(file.path(), () -> forget(restorable));
        }
    }

    private boolean forget(Set<String> digests) throws IOException {
        Set<String> all = read(WITHDRAWN);
        boolean isChanged = all.removeAll(digests);
        write(WITHDRAWN, all);
        return isChanged;
    }

    private void withdraw(Collection<String> digests) throws IOException {
        if (!digests.isEmpty()) {
            EditLock.during(file.path(), () -> append(digests));
        }
    }

    private boolean append(Collection<String> digests) throws IOException {
        Set<String> all = read(WITHDRAWN);
        boolean isChanged = all.addAll(digests);
        if (isChanged) {
            write(
                    WITHDRAWN,
                    all.stream().skip(Math.max(0, all.size() - MAX_ENTRIES)).toList());
        }
        return isChanged;
    }

    /**
     * The changes of the cluster that restore no withdrawn entry, even one that could not be recorded. A null hash removes its user.
     *
     * @param users the present content of the password file
     */
    Map<String, String> filter(Map<String, String> changes, Map<String, PasswordFile.User> users) throws IOException {
        Set<String> withdrawn = read(WITHDRAWN);
        Set<String> loaded = read(LOADED);
        Map<String, String> rest = new HashMap<>(changes);
        changes.forEach((name, hash) -> {
            if (hash != null) {
                String digest = digest(name, hash);
                PasswordFile.User present = users.get(name);
                boolean isPresent = present != null && present.hash().equals(hash);
                if (!isPresent && (withdrawn.contains(digest) || loaded.contains(digest))) {
                    rest.remove(name);
                }
            }
        });
        return rest;
    }

    /** Whether the password file had entries when the node last read it, and cannot be read now. */
    boolean isFileLost() {
        try {
            return !Files.isReadable(file.path()) && !read(LOADED).isEmpty();
        } catch (IOException e) {
            return true;
        }
    }

    /** A directory may have become read-only, or writable, so both places count. */
    private Set<String> read(String suffix) throws IOException {
        Set<String> digests = new LinkedHashSet<>();
        for (Path place : new LinkedHashSet<>(List.of(directory, fallback))) {
            Path path = place.resolve(file.path().getFileName() + suffix);
            if (Files.exists(path)) {
                digests.addAll(Files.readAllLines(path, ISO_8859_1));
            }
        }
        return digests;
    }

    private void write(String suffix, Collection<String> digests) throws IOException {
        boolean isBeside = Files.isWritable(directory) && !isMountedAlone();
        Path path = (isBeside ? directory : fallback).resolve(file.path().getFileName() + suffix);
        OwnerFile.write(
                path,
                digests.stream()
                        .map(digest -> digest + "\n")
                        .collect(Collectors.joining())
                        .getBytes(ISO_8859_1));
        ServiceOwner.transfer(path, ServiceOwner.DEFAULT_USER);
    }

    /** Such a file outlasts its directory. Compares the mount points, because the files of one overlay may have different devices. */
    private boolean isMountedAlone() {
        try {
            return !Files.getFileStore(file.path())
                    .toString()
                    .equals(Files.getFileStore(directory).toString());
        } catch (IOException e) {
            return false;
        }
    }

    private static Set<String> digests(Map<String, PasswordFile.User> users) {
        Set<String> digests = new LinkedHashSet<>();
        users.forEach((name, user) -> digests.add(digest(name, user.hash())));
        return digests;
    }

    private static String digest(String name, String hash) {
        return Sha256.hex(name + ":" + hash).substring(0, DIGEST_CHARS);
    }
}
