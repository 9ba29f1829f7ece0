package org.rmqtt.auth.file;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.rmqtt.support.hash.GeneratedSecret;

/**
 * {@code rmqttd passwd --generate}. It prints the secrets before it stores their hashes, so that no user gets a secret that nobody has
 * seen. An {@link IllegalArgumentException} refuses the whole request.
 *
 * @param replaces whether a user may exist already
 */
record SecretGenerator(PasswordFile file, boolean replaces, PrintStream out) {
    private static final int MAX_NAMES = 200_000;

    /** Prints only the secret. */
    void forUser(String name) throws IOException {
        check(name, protectedUsers());
        GeneratedSecret generated = new GeneratedSecret();
        print(generated.secret() + "\n");
        new WithdrawnPasswords(file).replace(Map.of(name, generated.hash()));
    }

    /** Reads a {@link NameList}, prints one {@code name:secret} per line, and returns their number. */
    int forList(Path list, NameList.Header header) throws IOException {
        Map<String, String> hashes = new LinkedHashMap<>();
        StringBuilder lines = new StringBuilder();
        for (String name : names(list, header)) {
            GeneratedSecret generated = new GeneratedSecret();
            hashes.put(name, generated.hash());
            lines.append(name).append(':').append(generated.secret()).append('\n');
        }
        print(lines.toString());
        new WithdrawnPasswords(file).replace(hashes);
        return hashes.size();
    }

    private Set<String> names(Path list, NameList.Header header) throws IOException {
        Set<String> existing = protectedUsers();
        Set<String> names = new LinkedHashSet<>();
        for (NameList.Name row : new NameList(list.toString(), read(list)).read(header)) {
            String name = row.text();
            try {
                check(name, existing);
                if (!names.add(name)) {
                    throw new IllegalArgumentException("duplicate user name " + name);
                }
                if (names.size() > MAX_NAMES) {
                    throw new IllegalArgumentException("a list may have at most " + MAX_NAMES + " names");
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(list + ":" + row.line() + ": " + e.getMessage(), e);
            }
        }
        if (names.isEmpty()) {
            throw new IllegalArgumentException(list + " has no user names");
        }
        return names;
    }

    private static String read(Path list) {
        try {
            return WatchedFile.text(list).text();
        } catch (IOException e) {
            throw new IllegalArgumentException(new PasswordFile(list).describe(e), e);
        }
    }

    private Set<String> protectedUsers() throws IOException {
        return replaces ? Set.of() : file.readIfPresent().keySet();
    }

    private static void check(String name, Set<String> existing) {
        PasswordFile.checkEncoding(name);
        PasswordFile.check(name, null);
        if (existing.contains(name)) {
            throw new IllegalArgumentException("user " + name + " exists; pass --replace to replace its password");
        }
    }

    /** In UTF-8 as in CONNECT, whatever the locale. */
    private void print(String text) {
        out.writeBytes(text.getBytes(StandardCharsets.UTF_8));
        if (out.checkError()) {
            throw new IllegalArgumentException("failed to write to standard output; " + file.path() + " is unchanged");
        }
    }
}
