package org.rmqtt.core.plugin;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;

/**
 * The services of one kind, the highest ranking first, as an array that readers take without waiting. Services may come and
 * go at any time; a reader goes on with the array that it has.
 *
 * @param <T> the kind of service
 */
public final class Ranked<T> {
    static final String COMPONENT_NAME = "component.name";

    private final HookMonitor monitor;
    private final Class<T> type;
    private final List<Entry<T>> entries = new ArrayList<>();
    private volatile Guarded<T>[] current = newArray(0);

    private volatile int version;

    /** The replacement of the first service that is missing; null if none is. */
    private volatile @Nullable Replacement<T> pending;

    /**
     * A service, or what holds its place. That is a security service's stand-in until {@code over} completes, or else the old
     * service itself, which is then {@linkplain Guarded#isMissing missing}.
     */
    private record Entry<T>(ServiceReference<T> reference, Guarded<T> service, CompletableFuture<Void> over) {
        boolean isAwaited() {
            return over != null || service.isMissing();
        }

        /** Null unless Declarative Services has registered it. */
        Object component() {
            return reference == null ? null : reference.getProperty(COMPONENT_NAME);
        }
    }

    Ranked(HookMonitor monitor, Class<T> type) {
        this.monitor = monitor;
        this.type = type;
    }

    /** The services of now; not to be changed. */
    public Guarded<T>[] all() {
        return current;
    }

    /** Whether there is no service. */
    public boolean isEmpty() {
        return current.length == 0;
    }

    /** Another number whenever services have come, gone or changed; the same while one is stood in for. */
    public int version() {
        return version;
    }

    /** The replacement that requests wait for; null if no service is missing. */
    @Nullable
    Replacement<T> pending() {
        return pending;
    }

    /** Whether a service is gone, and its successor is awaited. */
    public boolean hasMissing() {
        return pending != null;
    }

    /** Completes when a missing service is back, is dismissed or has timed out; null if there is nothing to wait for. */
    public @Nullable CompletionStage<?> waiting() {
        Replacement<T> next = pending;
        return next == null || next.timedOut().isDone() ? null : next.timedOut();
    }

    Class<T> type() {
        return type;
    }

    /** A service replaces one missing service only, because a bundle may have several that are registered one after the other. */
    synchronized void add(ServiceReference<T> reference, T service) {
        String name = reference.getBundle().getSymbolicName();
        Entry<T> added = new Entry<>(reference, monitor.guard(name, type, service), null);
        Optional<Entry<T>> predecessor = entries.stream()
                .filter(entry -> entry.service().isMissing()
                        && entry.service().name().equals(name)
                        && (entry.reference() == null || Objects.equals(entry.component(), added.component())))
                .findFirst();
        entries.add(added);
        entries.stream()
                .filter(entry -> entry.reference() != null && hasSuccessor(entry))
                .forEach(entry -> entry.service().retire());
        predecessor.ifPresent(entries::remove);
        if (!removeIf(entry -> entry.over() != null && entry.service().name().equals(name))) {
            changed();
        }
        predecessor.ifPresent(entry -> entry.service().replacement().decide(added.service()));
    }

    /** Holds the place of a service that goes, until its successor arrives or its bundle is dismissed. */
    synchronized void awaitSuccessor(ServiceReference<T> reference, Replacement<T> replacement) {
        Optional<Entry<T>> old = entries.stream()
                .filter(entry -> reference.equals(entry.reference()) && !hasSuccessor(entry))
                .findFirst();
        if (old.isEmpty()) {
            remove(reference);
            replacement.decide(null);
        } else {
            old.get().service().replaceBy(replacement);
            changed();
        }
    }

    /** Holds the places of those of a bundle's services that have not been registered yet. */
    synchronized void expect(String name, int count, T placeholder, Supplier<Replacement<T>> replacements) {
        long present = entries.stream()
                .filter(entry -> entry.service().name().equals(name))
                .count();
        for (long i = present; i < count; i++) {
            Guarded<T> missing = monitor.guard(name, type, placeholder);
            missing.replaceBy(replacements.get());
            entries.add(new Entry<>(null, missing, null));
            changed();
        }
    }

    /** Adds an object behind the others, where there is no framework that ranks them; false if it is not of this kind. */
    synchronized boolean append(Object plugin) {
        if (!type.isInstance(plugin)) {
            return false;
        }
        entries.add(new Entry<>(null, monitor.guard(plugin.getClass().getName(), type, type.cast(plugin)), null));
        publish();
        version++;
        return true;
    }

    synchronized void remove(ServiceReference<T> reference) {
        removeIf(entry -> reference.equals(entry.reference()));
    }

    /** Puts something in the place of a service that goes, which is told when its time is over. */
    synchronized void standIn(ServiceReference<T> reference, Function<CompletionStage<Void>, T> maker) {
        if (entries.stream().anyMatch(entry -> reference.equals(entry.reference()) && hasSuccessor(entry))) {
            remove(reference);
            return;
        }
        CompletableFuture<Void> over = new CompletableFuture<>();
        entries.stream()
                .filter(entry -> reference.equals(entry.reference()))
                .forEach(entry -> entry.service().retire());
        entries.replaceAll(entry -> reference.equals(entry.reference())
                ? new Entry<>(reference, entry.service().with(maker.apply(over)), over)
                : entry);
        publish();
    }

    /** The replacement of a stuck bundle is a later bundle of the same name, and arrives before the stuck one's services go. */
    private boolean hasSuccessor(Entry<T> old) {
        return entries.stream().anyMatch(entry -> replaces(entry, old));
    }

    private static boolean replaces(Entry<?> entry, Entry<?> old) {
        return !entry.isAwaited()
                && entry.reference() != null
                && old.reference() != null
                && entry.service().name().equals(old.service().name())
                && bundleId(entry) > bundleId(old);
    }

    private static long bundleId(Entry<?> entry) {
        return entry.reference().getProperty(Constants.SERVICE_BUNDLEID) instanceof Long id ? id : 0;
    }

    /** The bundles whose services are stood in for. */
    synchronized List<String> awaited() {
        return entries.stream()
                .filter(Entry::isAwaited)
                .map(entry -> entry.service().name())
                .toList();
    }

    /** Removes what stands in for the services of a bundle; whether there was any. */
    synchronized boolean dismiss(String name) {
        return removeIf(entry -> entry.isAwaited() && entry.service().name().equals(name));
    }

    private boolean removeIf(Predicate<Entry<T>> which) {
        List<Entry<T>> gone = entries.stream().filter(which).toList();
        if (entries.removeIf(which)) {
            changed();
        }
        for (Entry<T> entry : gone) {
            if (entry.over() != null) {
                entry.over().complete(null);
            }
            if (entry.service().replacement() == null) {
                entry.service().replaceBy(new Replacement<>(false));
            }
            entry.service().replacement().decide(successorOf(entry));
        }
        return !gone.isEmpty();
    }

    private @Nullable Guarded<T> successorOf(Entry<T> old) {
        return entries.stream()
                .filter(entry -> replaces(entry, old) && Objects.equals(entry.component(), old.component()))
                .map(Entry::service)
                .findFirst()
                .orElse(null);
    }

    synchronized void changed() {
        // appended services have no reference, and stay first
        entries.sort(Comparator.comparing(Entry<T>::reference, Comparator.nullsFirst(Comparator.reverseOrder())));
        publish();
        version++;
    }

    private void publish() {
        Guarded<T>[] array = newArray(entries.size());
        for (int i = 0; i < array.length; i++) {
            array[i] = entries.get(i).service();
        }
        current = array;
        pending = entries.stream()
                .map(Entry::service)
                .filter(Guarded::isMissing)
                .map(Guarded::replacement)
                .findFirst()
                .orElse(null);
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static <T> Guarded<T>[] newArray(int size) {
        return (Guarded<T>[]) new Guarded[size];
    }
}
