package org.rmqtt.core.plugin;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;

/**
 * The services of one kind, the highest ranking first, as an array that readers take without waiting. Services may come and
 * go at any time; a reader goes on with the array that it has.
 *
 * @param <T> the kind of service
 */
public final class Ranked<T> {
    private final HookMonitor monitor;
    private final Class<T> type;
    private final List<Entry<T>> entries = new ArrayList<>();
    private volatile Guarded<T>[] current = newArray(0);

    private volatile int version;

    /** A service; or, with {@code over}, what stands in for one until that is complete. */
    private record Entry<T>(ServiceReference<T> reference, Guarded<T> service, CompletableFuture<Void> over) {}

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

    synchronized void add(ServiceReference<T> reference, T service) {
        String name = reference.getBundle().getSymbolicName();
        entries.add(new Entry<>(reference, monitor.guard(name, type, service), null));
        if (!dismiss(name)) {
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
        entries.replaceAll(entry -> reference.equals(entry.reference())
                ? new Entry<>(reference, entry.service().with(maker.apply(over)), over)
                : entry);
        publish();
    }

    /** The replacement of a stuck bundle is a later bundle of the same name, and arrives before the stuck one's services go. */
    private boolean hasSuccessor(Entry<T> old) {
        return entries.stream()
                .anyMatch(entry -> !entry.equals(old)
                        && entry.over() == null
                        && entry.reference() != null
                        && entry.service().name().equals(old.service().name())
                        && bundleId(entry) > bundleId(old));
    }

    private static long bundleId(Entry<?> entry) {
        return (Long) entry.reference().getProperty(Constants.SERVICE_BUNDLEID);
    }

    /** The bundles whose services are stood in for. */
    synchronized List<String> awaited() {
        return entries.stream()
                .filter(entry -> entry.over() != null)
                .map(entry -> entry.service().name())
                .toList();
    }

    /** Removes what stands in for the services of a bundle; whether there was any. */
    synchronized boolean dismiss(String name) {
        return removeIf(entry -> entry.over() != null && entry.service().name().equals(name));
    }

    private boolean removeIf(Predicate<Entry<T>> which) {
        List<Entry<T>> gone = entries.stream().filter(which).toList();
        if (entries.removeIf(which)) {
            changed();
        }
        gone.stream()
                .filter(entry -> entry.over() != null)
                .forEach(entry -> entry.over().complete(null));
        return !gone.isEmpty();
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
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static <T> Guarded<T>[] newArray(int size) {
        return (Guarded<T>[]) new Guarded[size];
    }
}
