package org.rmqtt.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.rmqtt.api.config.OwnerFile;
import org.rmqtt.api.mqtt.TopicFilter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last filters of this side that concern a link, so that they can be awaited after a start. One URL-encoded filter per line. */
final class FilterFile {

    static final String FILE = "link-filters";

    private static final Logger LOG = LoggerFactory.getLogger(FilterFile.class);
    private static final Pattern LINE = Pattern.compile("(?:[\\w.*+-]|%\\p{XDigit}{2})++");

    /** Filters that change all the time must not wear out a flash disk: after a burst, writes are this far apart, and more for many filters. */
    private static final long WRITE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long NANOS_PER_FILTER = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long BURST_NANOS = 10 * WRITE_NANOS;

    private final Path file;

    /** When the earlier writes are paid for. Confined to the thread that calls {@link #mayWrite}. */
    private long paidNanos;

    private boolean hasFailed;

    FilterFile(Path dataDir, long nowNanos) {
        this.file = dataDir.resolve(FILE);
        this.paidNanos = nowNanos;
    }

    /** Skips damaged lines. */
    List<String> read() {
        try {
            return !Files.exists(file)
                    ? List.of()
                    : new String(Files.readAllBytes(file), UTF_8)
                            .lines()
                            .filter(LINE.asMatchPredicate())
                            .map(line -> URLDecoder.decode(line, UTF_8))
                            .filter(filter -> TopicFilter.parse(filter).isPresent())
                            .toList();
        } catch (IOException e) {
            LOG.warn("Failed to read {}; links do not wait for subscribers after this start: {}", file, e.toString());
            return List.of();
        }
    }

    /** Whether so many filters may be written now. If so, that write is counted. */
    boolean mayWrite(int filters, long nowNanos) {
        long debt = Math.max(0, paidNanos - nowNanos);
        if (debt < BURST_NANOS) {
            paidNanos = nowNanos + debt + WRITE_NANOS + filters * NANOS_PER_FILTER;
        }
        return debt < BURST_NANOS;
    }

    /** Blocks; one thread at a time. Returns whether it has succeeded. */
    boolean write(Collection<String> filters) {
        try {
            String text = filters.stream()
                    .map(filter -> URLEncoder.encode(filter, UTF_8) + "\n")
                    .collect(Collectors.joining());
            OwnerFile.write(file, text.getBytes(UTF_8));
            hasFailed = false;
        } catch (IOException e) {
            if (!hasFailed) {
                LOG.warn(
                        "Failed to write {}; links may not wait for subscribers after a start: {}", file, e.toString());
            }
            hasFailed = true;
        }
        return !hasFailed;
    }
}
