package org.rmqtt.auth.file;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.rmqtt.api.config.OwnerFile;
import org.rmqtt.api.config.WholeFile;
import org.rmqtt.support.hash.HashKind;
import org.rmqtt.support.hash.UserNames;
import org.rmqtt.support.toml.FileText;

/** A file of {@code name:hash} lines. An edit leaves comments, other lines, encoding and line ends as they are. Calls block. */
record PasswordFile(Path path) {

    /** What a line says of a user; the kind is null if no password is right. */
    record User(String hash, HashKind kind) {}

    /** The users by name; each line that is wrong is told with its place. */
    Map<String, User> parse(String text, Consumer<String> problems) {
        Map<String, User> users = new HashMap<>();
        int number = 0;
        for (String line : text.lines().map(String::strip).toList()) {
            number++;
            try {
                if (!line.isEmpty() && !line.startsWith("#")) {
                    add(line, users);
                }
            } catch (IllegalArgumentException e) {
                problems.accept(path + ":" + number + ": invalid line ignored: " + e.getMessage());
            }
        }
        return users;
    }

    private static void add(String line, Map<String, User> users) {
        String name = nameOf(line);
        if (name.isEmpty()) {
            throw new IllegalArgumentException("expected name:hash");
        }
        checkEncoding(name);
        if (users.putIfAbsent(name, new User("", null)) != null) {
            throw new IllegalArgumentException("duplicate user name");
        }
        String hash = hashOf(line);
        users.put(name, new User(hash, HashKind.of(hash)));
    }

    static void checkEncoding(String name) {
        if (FileText.isForeign(name)) {
            throw new IllegalArgumentException("the encoding of the user name is unknown; save the file as UTF-8");
        }
    }

    /** The users by name, without reporting invalid lines; none if the file does not exist. */
    Map<String, User> readIfPresent() throws IOException {
        return Files.notExists(path) ? Map.of() : parse(WatchedFile.text(path).text(), problem -> {});
    }

    private static String nameOf(String line) {
        return line.substring(0, Math.max(0, line.indexOf(':'))).strip();
    }

    private static String hashOf(String line) {
        String[] fields = line.split(":", -1);
        return fields.length > 1 ? fields[1].strip() : "";
    }

    /** Refuses a name or a hash that a file cannot have; the hash may be null. */
    static void check(String name, String hash) {
        UserNames.check(name);
        if (hash != null) {
            HashKind.of(hash);
        }
    }

    /** Gives a user a hash, or removes it for null; whether it was there. */
    boolean put(String name, String hash) throws IOException {
        return put(Collections.singletonMap(name, hash));
    }

    /** The same for several users, in one write; whether any was there. A new file is for its owner alone. */
    boolean put(Map<String, String> hashes) throws IOException {
        return !exchange(hashes).isEmpty();
    }

    /** The same, but returns the previous hashes of those users that were there. */
    Map<String, String> exchange(Map<String, String> hashes) throws IOException {
        hashes.forEach(PasswordFile::check);
        return EditLock.during(path, () -> edit(hashes));
    }

    private Map<String, String> edit(Map<String, String> hashes) throws IOException {
        boolean exists = Files.exists(path);
        FileText before = exists ? WatchedFile.text(path) : FileText.of("");
        Map<String, String> found = new HashMap<>();
        List<String> lines = new ArrayList<>();
        before.text().lines().forEach(line -> {
            String name = nameOf(line);
            if (!hashes.containsKey(name)) {
                lines.add(line);
            } else if (found.putIfAbsent(name, hashOf(line)) == null && hashes.get(name) != null) {
                lines.add(name + ":" + hashes.get(name));
            }
        });
        hashes.forEach((name, hash) -> {
            if (hash != null && !found.containsKey(name)) {
                lines.add(name + ":" + hash);
            }
        });
        if (lines.equals(before.text().lines().toList())) {
            return found;
        }
        String end = before.text().contains("\r\n") ? "\r\n" : "\n";
        byte[] bytes = before.with(lines.stream().map(line -> line + end).collect(Collectors.joining()))
                .bytes();
        if (bytes.length > WatchedFile.MAX_MEGABYTES << 20) {
            throw new IOException("the file would be larger than " + WatchedFile.MAX_MEGABYTES + " MB");
        }
        if (exists) {
            WholeFile.write(path, bytes);
        } else {
            OwnerFile.write(path, bytes);
        }
        return found;
    }

    /** A failure in words for operators. */
    String describe(IOException failure) {
        String why = failure instanceof NoSuchFileException
                ? "file not found"
                : failure instanceof AccessDeniedException ? "permission denied" : failure.getMessage();
        return path + ": " + why;
    }
}
