package org.rmqtt.core.limits.throttle;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.api.throttle.ThrottleReporter;
import org.rmqtt.api.throttle.ThrottledClient;
import org.rmqtt.core.env.Environment;

/** The clients that this node has throttled recently. Each reason has its own table, so that none displaces another. Thread-safe. */
public final class ThrottledClients implements ThrottleReporter {
    private static final int MAX_CLIENT_ID_CHARS = 256;
    private static final int MAX_USERNAME_CHARS = 128;

    private final Map<ThrottleReason, ThrottleTable> tables = new EnumMap<>(ThrottleReason.class);

    /** An empty registry. */
    public ThrottledClients(Environment env) {
        for (ThrottleReason reason : ThrottleReason.values()) {
            tables.put(reason, new ThrottleTable(env, reason));
        }
    }

    /** Reports a client whose CONNECT has been read. Ignores null, which a session without a connection may have. */
    public void report(@Nullable ClientInfo client, ThrottleReason reason) {
        if (client != null) {
            report(client.clientId(), client.username(), client.address(), reason);
        }
    }

    @Override
    public void report(
            @Nullable String clientId,
            @Nullable String username,
            @Nullable InetAddress address,
            ThrottleReason reason) {
        table(reason).report(truncate(clientId, MAX_CLIENT_ID_CHARS), truncate(username, MAX_USERNAME_CHARS), address);
    }

    /** The entries of the last ten minutes, worst first. */
    public List<ThrottledClient> list() {
        return tables.values().stream()
                .flatMap(table -> table.list().stream())
                .sorted(Comparator.comparingDouble(ThrottledClient::score).reversed())
                .toList();
    }

    /** The number of reports since the node started, including those of clients that are not listed. */
    public long reports(ThrottleReason reason) {
        return table(reason).reports();
    }

    private ThrottleTable table(ThrottleReason reason) {
        return Objects.requireNonNull(tables.get(reason));
    }

    private static @Nullable String truncate(@Nullable String name, int max) {
        if (name == null || name.isEmpty()) {
            return null;
        }
        return name.length() <= max
                ? name
                : name.substring(0, Character.isLowSurrogate(name.charAt(max)) ? max - 1 : max);
    }
}
