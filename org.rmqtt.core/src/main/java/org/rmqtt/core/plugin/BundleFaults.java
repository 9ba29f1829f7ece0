package org.rmqtt.core.plugin;

import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.broker.PluginMonitor;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs the faults of one bundle. It stores no exception, which would keep a class loader alive. Thread-safe. */
final class BundleFaults {
    /** Operators know the logger by this name. */
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.plugin.Hooks");

    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Environment env;
    private final Counters counters;
    private final String bundle;
    private final int id;

    // guarded by this
    private long errors;
    private long slowCalls;
    private String lastError = "";
    private long lastErrorMillis;
    private long loggedNanos;
    private Optional<String> linkageError = Optional.empty();
    private long linkageErrorMillis;
    private boolean hasLoggedLateError;
    private long lateErrorNanos;

    BundleFaults(Environment env, Counters counters, String bundle, int id) {
        this.env = env;
        this.counters = counters;
        this.bundle = bundle;
        this.id = id;
    }

    String bundle() {
        return bundle;
    }

    int id() {
        return id;
    }

    void onError(String hook, Throwable failure, boolean isAmongFirstCalls) {
        Throwable cause = failure.getClass() == CompletionException.class && failure.getCause() != null
                ? failure.getCause()
                : failure;
        if (isAmongFirstCalls && cause instanceof LinkageError) {
            onLinkageError(hook, cause);
        }
        if (count(hook + ": " + cause.getClass().getName())) {
            log(hook, cause);
        }
    }

    /** The JVM's message for these two kinds only names a class or a member. Any other message may contain a secret. */
    private synchronized void onLinkageError(String hook, Throwable error) {
        boolean namesCode = error.getClass().getClassLoader() == null
                && (error instanceof NoClassDefFoundError || error instanceof IncompatibleClassChangeError);
        linkageError = Optional.of("its " + hook + " threw "
                + (namesCode ? error.toString() : error.getClass().getName()));
        linkageErrorMillis = env.currentTimeMillis();
    }

    synchronized Optional<String> linkageError(long sinceMillis) {
        return linkageErrorMillis >= sinceMillis ? linkageError : Optional.empty();
    }

    private void log(String hook, Throwable failure) {
        try {
            LOG.error("Plug-in {} failed in {}; only this call is affected", bundle, hook, failure);
        } catch (Throwable unprintable) {
            // the methods of an exception are plug-in code too
            LOG.error(
                    "Plug-in {} failed in {} with {}",
                    bundle,
                    hook,
                    failure.getClass().getName());
        }
    }

    void onTimeout(String hook) {
        if (count(hook + ": timeout")) {
            LOG.warn("Plug-in {} timed out in {}: its asynchronous result did not complete in time", bundle, hook);
        }
    }

    /** A service that has been unregistered has failed. That is not counted, because another version may run by now. */
    synchronized void onLateError(String hook, String error) {
        long now = env.nanoTime();
        if (!hasLoggedLateError || now - lateErrorNanos > LOG_INTERVAL_NANOS) {
            hasLoggedLateError = true;
            lateErrorNanos = now;
            LOG.info("A call to the stopped {} of plug-in {} ended with {}; this is not counted", hook, bundle, error);
        }
    }

    /** Returns whether to log the error. */
    private synchronized boolean count(String description) {
        long now = env.nanoTime();
        boolean isLogged = errors == 0 || now - loggedNanos > LOG_INTERVAL_NANOS;
        if (isLogged) {
            loggedNanos = now;
        }
        counters.add(Counter.PLUGIN_FAILURE);
        errors++;
        lastError = description;
        lastErrorMillis = env.currentTimeMillis();
        return isLogged;
    }

    synchronized void onSlowCall() {
        slowCalls++;
    }

    synchronized PluginMonitor.Faults view() {
        return new PluginMonitor.Faults(bundle, errors, slowCalls, lastError, lastErrorMillis);
    }
}
