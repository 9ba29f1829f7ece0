package org.rmqtt.topic;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the three plug-ins have in common: settings that stay when new ones are wrong, and a count of what they could not act on. */
abstract class TopicPlugin implements Readiness, PluginFigures {
    /** The beginning of the target of the condition under which one of them runs. */
    static final String STARTED = "(osgi.condition.id=" + PluginRegistry.CONDITION;

    private static final Logger LOG = LoggerFactory.getLogger(TopicPlugin.class);
    private static final long WARN_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String name;
    private final LongAdder skipped = new LongAdder();
    private volatile long warned = System.nanoTime() - WARN_NANOS;

    TopicPlugin(String name) {
        this.name = name;
    }

    /** Takes settings into use, unless that throws. */
    final void configure(Consumer<Settings> reader) {
        try {
            reader.accept(new Settings(KeyCatalog.pid(name)));
            LOG.info("Applied the settings of {}", name);
        } catch (IllegalArgumentException e) {
            LOG.error("Invalid settings for {}; the previous settings remain in effect: {}", name, e.getMessage());
        }
    }

    /** Counts a case that is left as it is, and tells of one in ten seconds. */
    final void skip(String format, Object... arguments) {
        skipped.increment();
        long now = System.nanoTime();
        if (now - warned >= WARN_NANOS) {
            warned = now;
            LOG.warn(name + ": " + format, arguments);
        }
    }

    @Override
    public final String plugin() {
        return name;
    }

    @Override
    public final CompletionStage<Void> ready() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public final Map<String, Long> counters() {
        return Map.of(name.replace("rmqtt-", "").replace('-', '.') + ".skipped", skipped.sum());
    }
}
