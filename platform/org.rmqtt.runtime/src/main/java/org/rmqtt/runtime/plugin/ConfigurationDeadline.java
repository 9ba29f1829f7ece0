package org.rmqtt.runtime.plugin;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.ConfigurationListener;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a plug-in's deadline to the calls that a configuration change causes. One thread of Config Admin makes all of them, so a call that
 * hangs would end the reconfiguration of every plug-in. Only the name of that thread tells which change it is delivering. Thread-safe.
 */
final class ConfigurationDeadline implements ConfigurationListener, AlarmSource {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationDeadline.class);
    private static final String THREAD = "CM Event Dispatcher";
    private static final Pattern DELIVERING = Pattern.compile(".*ConfigurationEvent: pid=([^~]*).*\\)");
    private static final Duration REPORTED_FOR = Duration.ofMinutes(10);

    private final BundleContext context;
    private final LifecycleCalls calls;
    private final LongSupplier nanoTime;

    /** Confined to the caller of {@link #check}. */
    private Optional<Thread> dispatcher = Optional.empty();

    private volatile @Nullable Delivery delivery;
    private volatile @Nullable Timeout timeout;

    private record Delivery(String threadName, long sinceNanos) {}

    private record Timeout(Delivery of, Condition alarm, long nanos) {}

    ConfigurationDeadline(BundleContext context, LifecycleCalls calls, LongSupplier nanoTime) {
        this.context = context;
        this.calls = calls;
        this.nanoTime = nanoTime;
    }

    /** Runs between the calls of two changes, so the next plug-in does not inherit an interrupt. */
    @Override
    public synchronized void configurationEvent(ConfigurationEvent event) {
        delivery = null;
        boolean unused = Thread.interrupted();
    }

    /** With each tick of the lifecycle. */
    void check() {
        dispatcher = dispatcher.filter(Thread::isAlive).or(ConfigurationDeadline::findDispatcher);
        dispatcher.ifPresent(this::check);
    }

    private static Optional<Thread> findDispatcher() {
        Thread[] threads = new Thread[2 * Thread.activeCount()];
        return Arrays.stream(threads, 0, Thread.enumerate(threads))
                .filter(thread -> thread.getName().startsWith(THREAD))
                .findFirst();
    }

    private void check(Thread thread) {
        String name = thread.getName();
        Matcher pid = DELIVERING.matcher(name);
        Delivery current = delivery;
        Timeout last = timeout;
        if (!pid.matches()) {
            delivery = null;
        } else if (current == null || !current.threadName().equals(name)) {
            delivery = new Delivery(name, nanoTime.getAsLong());
        } else if (last == null || !last.of().equals(current)) {
            receiver(pid.group(1))
                    .filter(bundle -> hasPassed(PluginHeaders.timeout(bundle), current.sinceNanos()))
                    .ifPresent(bundle -> timeOut(current, thread, bundle));
        }
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return nanoTime.getAsLong() - sinceNanos >= time.toNanos();
    }

    private Optional<Bundle> receiver(String pid) {
        return Services.with(
                context,
                ServiceComponentRuntime.class,
                Optional.empty(),
                components -> components.getComponentDescriptionDTOs().stream()
                        .filter(component -> List.of(component.configurationPid).contains(pid))
                        .findFirst()
                        .map(component -> context.getBundle(component.bundle.id)));
    }

    private void timeOut(Delivery late, Thread thread, Bundle bundle) {
        String text = "Plug-in " + Plugins.mainName(bundle) + " did not apply its configuration: it timed out after "
                + PluginHeaders.timeout(bundle).toMillis() + " ms";
        timeout = new Timeout(
                late,
                new Condition(AlarmKind.PLUGIN, bundle.getSymbolicName() + "-configuration", text),
                nanoTime.getAsLong());
        LOG.warn("{}", text);
        if (calls.isCustom(bundle) && !calls.holdsData(bundle)) {
            interrupt(late, thread);
        }
    }

    private synchronized void interrupt(Delivery late, Thread thread) {
        if (late.equals(delivery) && thread.getName().equals(late.threadName())) {
            thread.interrupt();
        }
    }

    @Override
    public List<Condition> conditions() {
        Timeout last = timeout;
        return last != null && (last.of().equals(delivery) || !hasPassed(REPORTED_FOR, last.nanos()))
                ? List.of(last.alarm())
                : List.of();
    }
}
