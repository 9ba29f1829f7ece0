package org.rmqtt.runtime.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.OwnerFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The security plug-ins without which this node must not admit clients. A plug-in is required from the moment it runs until an operator
 * unloads it or removes it from the configuration. The set is persisted, so that it survives a restart. Thread-safe.
 */
final class RequiredPlugins {
    /** How long a plug-in that was stopped explicitly is reported. */
    static final Duration REPORTED_FOR = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(RequiredPlugins.class);

    /** The names are persisted. */
    private enum State {
        /** Required, and in {@code plugins.default_startups}. */
        LISTED,
        /** Required, because its jar was deployed or it was started by hand. */
        UNLISTED,
        /** Stopped explicitly. */
        RELEASED
    }

    private final Path file;
    private final LongSupplier nanoTime;
    private final Map<String, State> states = new TreeMap<>();
    private final Map<String, Integer> serviceCounts = new HashMap<>();
    private final Map<String, Long> releasedNanos = new HashMap<>();
    private final Optional<String> readError;
    private Set<String> listed = Set.of();

    /** Guards the next two fields, so that service events do not wait for the disk. */
    private final Object fileLock = new Object();

    private String persisted;
    private boolean hasWriteFailed;

    RequiredPlugins(Path file, LongSupplier nanoTime) {
        this.file = file;
        this.nanoTime = nanoTime;
        readError = load();
        persisted = serialize();
    }

    private Optional<String> load() {
        try {
            for (String line : Files.notExists(file) ? List.<String>of() : Files.readAllLines(file)) {
                int space = line.indexOf(' ');
                states.put(line.substring(space + 1), State.valueOf(line.substring(0, Math.max(0, space))));
            }
            return Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            return Optional.of("the list of required security plug-ins in " + file + " is unreadable (" + e
                    + "); check that all of them run, delete the file and restart the node");
        }
    }

    /** Why it is unknown which plug-ins are required. */
    Optional<String> readError() {
        return readError;
    }

    /** Applies the configured plug-in lists, after their plug-ins have been started and stopped. */
    synchronized void configure(Set<String> nowListed, Set<String> disabled) {
        nowListed.stream()
                .filter(name -> DefaultPlugins.SECURITY.contains(name) && !listed.contains(name))
                .forEach(name -> states.put(name, State.LISTED));
        listed = Set.copyOf(nowListed);
        Map.copyOf(states).forEach((name, state) -> {
            if (state != State.RELEASED) {
                require(name);
                if (disabled.contains(name) || (state == State.LISTED && !listed.contains(name))) {
                    release(name);
                }
            }
        });
    }

    synchronized boolean isListed(String name) {
        return listed.contains(name);
    }

    private void require(String name) {
        states.put(name, listed.contains(name) ? State.LISTED : State.UNLISTED);
        releasedNanos.remove(name);
    }

    synchronized void serviceAdded(String name) {
        serviceCounts.merge(name, 1, Integer::sum);
        require(name);
    }

    synchronized void serviceRemoved(String name) {
        serviceCounts.computeIfPresent(name, (same, count) -> count == 1 ? null : count - 1);
    }

    /** An operator has stopped a plug-in. Returns whether it was missing. */
    synchronized boolean release(String name) {
        boolean isMissing = missing().contains(name);
        if (isMissing) {
            states.put(name, State.RELEASED);
        }
        return isMissing;
    }

    /** The required plug-ins that have no security service, by name. */
    synchronized List<String> missing() {
        return states.keySet().stream()
                .filter(name -> states.get(name) != State.RELEASED && !serviceCounts.containsKey(name))
                .toList();
    }

    /** The plug-ins that were stopped explicitly, by name, until they {@linkplain #expire expire}. */
    synchronized List<String> released() {
        return states.keySet().stream()
                .filter(name -> states.get(name) == State.RELEASED)
                .toList();
    }

    /** Forgets a released plug-in that is not listed, once it has been reported for long enough. */
    synchronized void expire(String name) {
        if (states.get(name) == State.RELEASED && !listed.contains(name)) {
            long now = nanoTime.getAsLong();
            if (now - releasedNanos.computeIfAbsent(name, first -> now) >= REPORTED_FOR.toNanos()) {
                states.remove(name);
                releasedNanos.remove(name);
            }
        }
    }

    private synchronized String serialize() {
        return states.entrySet().stream()
                .map(entry -> entry.getValue() + " " + entry.getKey() + "\n")
                .collect(Collectors.joining());
    }

    /** Writes the file if it is out of date. Blocks. */
    void persist() {
        synchronized (fileLock) {
            String content = serialize();
            if (readError.isPresent() || content.equals(persisted)) {
                return;
            }
            try {
                OwnerFile.write(file, content.getBytes(UTF_8));
                persisted = content;
                hasWriteFailed = false;
            } catch (IOException e) {
                if (!hasWriteFailed) {
                    LOG.warn(
                            "Failed to persist the required security plug-ins in {}; retrying: {}", file, e.toString());
                }
                hasWriteFailed = true;
            }
        }
    }
}
