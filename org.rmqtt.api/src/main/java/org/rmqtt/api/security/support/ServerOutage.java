package org.rmqtt.api.security.support;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.security.AuthDecision;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Raises an alarm while the server of an authenticator fails, and logs that instead of a line for each client. Thread-safe. */
public final class ServerOutage implements AlarmSource {
    /** How often a plug-in should probe its server, so that the alarm does not depend on logins. */
    public static final int PROBE_SECONDS = 10;

    private static final Logger LOG = LoggerFactory.getLogger(ServerOutage.class);
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String plugin;
    private final LongAdder failures = new LongAdder();
    private long loggedNanos = System.nanoTime() - REPEAT_NANOS;
    private boolean isLogged;
    private boolean hasFailedSinceProbe;
    private volatile boolean hasProbeFailed;
    private volatile List<Condition> conditions = List.of();

    /** For the plug-in of this name. */
    public ServerOutage(String plugin) {
        this.plugin = plugin;
    }

    /** A request has failed; returns what its client is told. {@code why} must not contain a secret. */
    public synchronized AuthDecision failed(String why) {
        failures.increment();
        hasFailedSinceProbe = true;
        conditions = List.of(alarm(plugin, why));
        if (System.nanoTime() - loggedNanos >= REPEAT_NANOS) {
            loggedNanos = System.nanoTime();
            isLogged = true;
            LOG.error("{} refuses new clients, because a request to its server failed: {}", plugin, why);
        }
        return hasProbeFailed ? AuthDecision.OUTAGE : AuthDecision.UNAVAILABLE;
    }

    /** A request has succeeded. */
    public synchronized void answered() {
        hasProbeFailed = false;
        conditions = List.of();
        if (isLogged) {
            isLogged = false;
            LOG.info("{}: its server is responding again", plugin);
        }
    }

    /** A probe has not reached the server. {@code why} must not contain a secret. */
    public void probeFailed(String why) {
        hasProbeFailed = true;
        conditions = List.of(alarm(plugin, why));
    }

    /** A probe has reached the server. That ends the alarm unless requests still fail, as they do with a wrong query. */
    public synchronized void probeSucceeded() {
        hasProbeFailed = false;
        if (!hasFailedSinceProbe) {
            answered();
        }
        hasFailedSinceProbe = false;
    }

    /** The alarm for a plug-in whose server fails. */
    public static Condition alarm(String plugin, String why) {
        return new Condition(AlarmKind.AUTHENTICATION, plugin, "Requests of " + plugin + " to its server fail: " + why);
    }

    @Override
    public List<Condition> conditions() {
        return conditions;
    }

    /** How many requests have failed. */
    public long failures() {
        return failures.sum();
    }
}
