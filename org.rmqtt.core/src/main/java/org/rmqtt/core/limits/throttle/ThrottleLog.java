package org.rmqtt.core.limits.throttle;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.rmqtt.api.throttle.ThrottledClient;
import org.rmqtt.core.env.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the worst throttled clients. It polls the registry, so a report never logs. Confined to the thread that polls. */
public final class ThrottleLog {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.throttle.ThrottleLog");
    private static final int CLIENTS_PER_LINE = 3;
    private static final long INTERVAL_SECONDS = 30;
    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);

    // a single burst, such as one large SUBSCRIBE, is normal
    private static final int MIN_COUNT = 10;
    private static final long MIN_DURATION_MILLIS = 2000;

    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private final Environment env;
    private final ThrottledClients clients;
    private final Map<String, Long> loggedNanos = new HashMap<>();
    private long nextLineNanos;

    /** The first line may be logged at once. */
    public ThrottleLog(Environment env, ThrottledClients clients) {
        this.env = env;
        this.clients = clients;
        nextLineNanos = env.nanoTime();
    }

    /** Logs a line if one is due. Call it every few seconds. */
    public void poll() {
        nextLine().ifPresent(line -> LOG.warn("{}", line));
    }

    Optional<String> nextLine() {
        long now = env.nanoTime();
        if (now - nextLineNanos < 0) {
            return Optional.empty();
        }
        loggedNanos.values().removeIf(logged -> now - logged >= REPEAT_NANOS);
        List<ThrottledClient> unlogged = clients.list().stream()
                .filter(client -> isSustained(client) && !loggedNanos.containsKey(key(client)))
                .toList();
        if (unlogged.isEmpty()) {
            return Optional.empty();
        }
        List<ThrottledClient> worst = unlogged.stream().limit(CLIENTS_PER_LINE).toList();
        worst.forEach(client -> loggedNanos.put(key(client), now));
        nextLineNanos = now + TimeUnit.SECONDS.toNanos(INTERVAL_SECONDS);
        int omitted = unlogged.size() - worst.size();
        return Optional.of("Throttling "
                + worst.stream().map(ThrottleLog::describe).collect(Collectors.joining("; "))
                + (omitted > 0 ? "; and " + omitted + " more" : "")
                + ". See GET /api/v1/throttled");
    }

    private boolean isSustained(ThrottledClient client) {
        return client.count() >= MIN_COUNT
                && client.lastMillis() - client.firstMillis() >= MIN_DURATION_MILLIS
                && env.currentTimeMillis() - client.lastMillis() <= TimeUnit.SECONDS.toMillis(INTERVAL_SECONDS);
    }

    private static String key(ThrottledClient client) {
        return client.reason() + " " + client.address() + " " + client.clientId();
    }

    private static String describe(ThrottledClient client) {
        String clientId = client.clientId();
        String username = client.username();
        InetAddress address = client.address();
        long seconds = TimeUnit.MILLISECONDS.toSeconds(client.lastMillis() - client.firstMillis());
        return (clientId == null ? "a source without a stable client id" : "client " + quote(clientId))
                + (username == null ? "" : " (user " + quote(username) + ")")
                + (address == null ? "" : " at " + address.getHostAddress())
                + ": " + client.reason().description()
                + " (" + client.reason().code() + ", " + client.count() + " times in " + seconds + " s)";
    }

    /** Clients choose their names, and must not be able to forge a part of the log. */
    private static String quote(String name) {
        return '"'
                + UNPRINTABLE
                        .matcher(name.replace("\\", "\\\\").replace("\"", "\\\""))
                        .replaceAll("?")
                + '"';
    }
}
