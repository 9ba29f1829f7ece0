package org.rmqtt.support.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Holds the withdrawals of access that a plug-in could not persist, so that they outlast its restart or update on a full disk. It has one
 * entry per file of the plug-ins that use it, and only types of the JDK. Thread-safe.
 */
public final class UnsavedChanges {
    private static final Map<Path, String> CONTENTS = new ConcurrentHashMap<>();
    private static final Map<Path, Set<String>> REMOVALS = new ConcurrentHashMap<>();

    private UnsavedChanges() {}

    /** Records what a file should have, until {@link #saved}. */
    public static void failed(Path file, String content) {
        CONTENTS.put(file, content);
    }

    /** The file is up to date again. */
    public static void saved(Path file) {
        CONTENTS.remove(file);
    }

    /** Whether {@link #read} returns something newer than the file. */
    public static boolean isBehind(Path file) {
        return CONTENTS.containsKey(file);
    }

    /** What a file should have, or else what it has; empty if it does not exist. Fails for invalid UTF-8. */
    public static Optional<String> read(Path file) throws IOException {
        return read(file, CodingErrorAction.REPORT);
    }

    /** The same, with another treatment of invalid UTF-8. */
    public static Optional<String> read(Path file, CodingErrorAction onInvalid) throws IOException {
        String unsaved = CONTENTS.get(file);
        if (unsaved != null || Files.notExists(file)) {
            return Optional.ofNullable(unsaved);
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        return Optional.of(StandardCharsets.UTF_8
                .newDecoder()
                .onMalformedInput(onInvalid)
                .decode(bytes)
                .toString());
    }

    /** The names that are still to be removed from a file. The caller modifies this set. */
    public static Set<String> removals(Path file) {
        return REMOVALS.computeIfAbsent(file, any -> ConcurrentHashMap.newKeySet());
    }
}
