package org.rmqtt.core.plugin;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.PluginMonitor;
import org.rmqtt.api.broker.PluginMonitor.StuckLoop;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.metrics.Counters;

/** Creates the {@link Guarded} wrappers of a node, and has the faults that they and the {@link LoopWatchdog} record. Thread-safe. */
public final class HookMonitor implements PluginMonitor {
    /** Further bundles share one entry. */
    private static final int MAX_BUNDLES = 1000;

    /** A LinkageError after so many calls is on a rare path. It fails no plug-in, or a client could provoke a rollback at any time. */
    private static final int FIRST_CALLS = 100;

    private static final String OTHER_BUNDLES = "(other)";

    private final Environment env;
    private final Counters counters;
    private final Map<String, BundleFaults> byName = new ConcurrentHashMap<>();
    private final List<BundleFaults> byId = new CopyOnWriteArrayList<>();

    @SuppressWarnings("ThreadLocalUsage") // a process may have several brokers
    private final ThreadLocal<CallMarker> markers = new ThreadLocal<>();

    private volatile Function<Class<?>, String> bundleOfClass = Class::getName;
    private volatile long timeoutMillis = 30_000;
    private volatile List<StuckLoop> stuckLoops = List.of();

    @SuppressWarnings("NullAway.Init") // set by the constructor of Hooks
    private volatile HookReplacements missingHooks;

    HookMonitor(Environment env, Counters counters) {
        this.env = env;
        this.counters = counters;
    }

    /** Sets how long an asynchronous hook may take. */
    public void setTimeout(Duration timeout) {
        timeoutMillis = timeout.toMillis();
    }

    /** Sets how to find the bundle of an object that is not a registered service. */
    public void findBundlesWith(Function<Class<?>, String> finder) {
        ClassValue<String> cache = new ClassValue<>() {
            @Override
            protected String computeValue(Class<?> type) {
                return finder.apply(type);
            }
        };
        bundleOfClass = cache::get;
    }

    /** Guards a service that a bundle has registered. */
    public <T> Guarded<T> guard(String bundle, Class<T> type, T service) {
        return new Guarded<>(this, faultsOf(bundle), type.getSimpleName(), service, new AtomicInteger(FIRST_CALLS));
    }

    /** Guards an object of the bundle that has its class; {@code hook} describes it in the log. */
    public <T> Guarded<T> guard(String hook, T callback) {
        return new Guarded<>(this, faultsOf(bundleOfClass.apply(callback.getClass())), hook, callback, null);
    }

    private BundleFaults faultsOf(String bundle) {
        BundleFaults known = byName.get(bundle);
        return known == null ? add(bundle) : known;
    }

    private synchronized BundleFaults add(String bundle) {
        return byName.computeIfAbsent(byId.size() < MAX_BUNDLES ? bundle : OTHER_BUNDLES, name -> {
            BundleFaults added = new BundleFaults(env, counters, name, byId.size());
            byId.add(added);
            return added;
        });
    }

    /** The bundle of a call that a {@link CallMarker} shows. */
    BundleFaults faultsOf(long call) {
        return byId.get(CallMarker.bundleId(call));
    }

    /** Null unless the current thread is a watched event loop. */
    @Nullable
    CallMarker marker() {
        return markers.get();
    }

    /** Marks the calls of the current thread from now on. */
    CallMarker attach() {
        CallMarker marker = new CallMarker();
        markers.set(marker);
        return marker;
    }

    Environment env() {
        return env;
    }

    long timeoutMillis() {
        return timeoutMillis;
    }

    void setStuckLoops(List<StuckLoop> loops) {
        stuckLoops = loops;
    }

    @Override
    public List<Faults> faults() {
        return byId.stream()
                .map(BundleFaults::view)
                .sorted(Comparator.comparing(Faults::bundle))
                .toList();
    }

    @Override
    public Optional<String> linkageError(String bundle, long sinceMillis) {
        return Optional.ofNullable(byName.get(bundle)).flatMap(faults -> faults.linkageError(sinceMillis));
    }

    void setMissingHooks(HookReplacements replacements) {
        missingHooks = replacements;
    }

    @Override
    public HookReplacements missingHooks() {
        return missingHooks;
    }

    @Override
    public List<StuckLoop> stuckLoops() {
        return stuckLoops;
    }

    @Override
    public <T, R> R call(Class<T> type, T service, Function<T, R> call, R fallback) {
        return guard(type.getSimpleName(), service).call(call, fallback);
    }
}
