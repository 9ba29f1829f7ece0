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
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.OwnerFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The security plug-ins without which this node must not admit clients. A plug-in is required from the moment it runs until an operator
 * unloads it or removes it from the configuration. The set is persisted: a restart neither forgets a plug-in nor leaves it stopped.
 * Thread-safe.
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
    private Set<String> disabled = Set.of();

    /** Those that an operator has started although they were disabled already. Earlier releases do not read their file. */
    private final Set<String> overriding = new TreeSet<>();

    private final Path overridingFile;

    /** Guards the next three fields, so that service events do not wait for the disk. */
    private final Object fileLock = new Object();

    private String persisted;
    private String persistedOverriding;
    private boolean hasWriteFailed;

    RequiredPlugins(Path file, LongSupplier nanoTime) {
        this.file = file;
        this.nanoTime = nanoTime;
        overridingFile = file.resolveSibling(file.getFileName() + "-started");
        readError = load(file, this::parse).or(() -> load(overridingFile, overriding::add));
        persisted = serialize();
        persistedOverriding = serializeOverriding();
    }

    private void parse(String line) {
        int space = line.indexOf(' ');
        states.put(line.substring(space + 1), State.valueOf(line.substring(0, Math.max(0, space))));
    }

    private static Optional<String> load(Path file, Consumer<String> lines) {
        try {
            if (!Files.notExists(file)) {
                Files.readAllLines(file).forEach(lines);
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
    synchronized void configure(Set<String> nowListed, Set<String> nowDisabled) {
        nowListed.stream()
                .filter(name -> DefaultPlugins.SECURITY.contains(name) && !listed.contains(name))
                .forEach(name -> states.put(name, State.LISTED));
        listed = Set.copyOf(nowListed);
        disabled = Set.copyOf(nowDisabled);
        overriding.retainAll(disabled);
        Map.copyOf(states).forEach((name, state) -> {
            if (state != State.RELEASED) {
                require(name);
                if (isDisabled(name, disabled) || (state == State.LISTED && !listed.contains(name))) {
                    release(name);
                }
            }
        });
    }

    /** Whether a list of disabled plug-ins stops this one. The later of the operator's two decisions counts. */
    synchronized boolean isDisabled(String name, Set<String> nowDisabled) {
        return nowDisabled.contains(name) && !overriding.contains(name);
    }

    /** The required plug-ins that {@code plugins.default_startups} does not list, by name. */
    synchronized List<String> unlisted() {
        return states.keySet().stream()
                .filter(name -> states.get(name) == State.UNLISTED)
                .toList();
    }

    /** A shipped plug-in has started. A deployed one starts whether or not it is disabled, which is no decision of an operator. */
    synchronized void started(String name) {
        if (disabled.contains(name)) {
            overriding.add(name);
        }
    }

    synchronized boolean isListed(String name) {
        return listed.contains(name);
    }

    /** Requires a plug-in that has a configuration, until an operator disables or unloads it. Losing the configuration is not enough. */
    synchronized void expect(String name) {
        require(name);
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
            overriding.remove(name);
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

    private synchronized String serializeOverriding() {
        return overriding.stream().map(name -> name + "\n").collect(Collectors.joining());
    }

    /** Writes the files that are out of date. Blocks. */
    void persist() {
        synchronized (fileLock) {
            String content = serialize();
            String overrides = serializeOverriding();
            if (readError.isPresent()) {
                return;
            }
            try {
                if (!overrides.equals(persistedOverriding)) {
                    OwnerFile.write(overridingFile, overrides.getBytes(UTF_8));
                    persistedOverriding = overrides;
                }
                if (!content.equals(persisted)) {
                    OwnerFile.write(file, content.getBytes(UTF_8));
                    persisted = content;
                }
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
