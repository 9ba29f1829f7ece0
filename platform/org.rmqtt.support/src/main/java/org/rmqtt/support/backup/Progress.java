package org.rmqtt.support.backup;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reports a step when it begins, and then every two seconds. Confined to one thread. */
public final class Progress {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Consumer<String> lines;
    private final String step;
    private final long totalBytes;
    private long doneBytes;
    private long reportedNanos = System.nanoTime();

    Progress(Consumer<String> lines, String step, int files, long totalBytes) {
        this.lines = lines;
        this.step = step;
        this.totalBytes = totalBytes;
        lines.accept(step + " " + files + " files, " + size(totalBytes));
    }

    void add(long bytes) {
        doneBytes += bytes;
        long now = System.nanoTime();
        if (now - reportedNanos >= INTERVAL_NANOS && doneBytes < totalBytes) {
            reportedNanos = now;
            lines.accept(step + ": " + 100 * doneBytes / totalBytes + " % (" + size(doneBytes) + ")");
        }
    }

    public static String size(long bytes) {
        return bytes < 1_000_000
                ? (bytes + 999) / 1000 + " KB"
                : String.format(Locale.ROOT, "%.1f MB", bytes / 1_000_000.0);
    }
}
