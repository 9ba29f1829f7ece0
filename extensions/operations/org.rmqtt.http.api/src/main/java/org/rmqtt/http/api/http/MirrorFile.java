package org.rmqtt.http.api.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.OwnerFile;
import org.rmqtt.support.file.UnsavedChanges;

/**
 * Persists an immutable state that is held in memory. The state changes first, so a disk that is full or hangs cannot delay a
 * revocation. Thread-safe; writing blocks, and the caller must not hold the lock of the state.
 */
public final class MirrorFile<T> {
    private final Path path;
    private final Supplier<T> current;
    private final Function<T, byte[]> encoder;

    /** Null while the file is known to be outdated. */
    private volatile @Nullable T written;

    private volatile String failure = "";

    /** {@code initial} is the state from {@link UnsavedChanges#read}. */
    public MirrorFile(Path path, T initial, Supplier<T> current, Function<T, byte[]> encoder) {
        this.path = path;
        this.current = current;
        this.encoder = encoder;
        written = UnsavedChanges.isBehind(path) ? null : initial;
    }

    public Path path() {
        return path;
    }

    /** Writes the current state if it has changed. A later call repeats a write that has failed. */
    public synchronized void trySave() {
        T state = current.get();
        try {
            write(state);
            failure = "";
        } catch (IOException e) {
            UnsavedChanges.failed(path, new String(encoder.apply(state), StandardCharsets.UTF_8));
            failure = describe(e);
        }
    }

    /** The same, but throws an {@link ApiException} with status 500 if the write fails. */
    public synchronized void save() {
        trySave();
        if (!failure.isEmpty()) {
            throw new ApiException(500, failure + "; the change is in effect, but not persisted on this node yet");
        }
    }

    /** Writes a future state, and only then applies it in memory. Throws an {@link ApiException} with status 500 if the write fails. */
    public synchronized void writeAhead(Supplier<T> next, Runnable apply) {
        try {
            write(next.get());
        } catch (IOException e) {
            throw new ApiException(500, describe(e));
        }
        try {
            apply.run();
        } finally {
            trySave();
        }
    }

    private void write(T state) throws IOException {
        T before = written;
        if (!state.equals(before)) {
            byte[] bytes = encoder.apply(state);
            if (before == null || !Arrays.equals(bytes, encoder.apply(before))) {
                OwnerFile.write(path, bytes);
            }
            written = state;
        }
        UnsavedChanges.saved(path);
    }

    /** For a backup: writes the current state to a directory, under the file's name, if the file is behind. */
    public void copyIfBehind(Path directory) throws IOException {
        T state = current.get();
        if (!state.equals(written)) {
            OwnerFile.write(directory.resolve(path.getFileName()), encoder.apply(state));
        }
    }

    private String describe(IOException e) {
        return "failed to write " + path + ": " + e.getMessage();
    }

    /** Why the file is behind the state, if it is. Does not block. */
    public Optional<String> failure() {
        return Optional.of(failure).filter(reason -> !reason.isEmpty());
    }
}
