package org.rmqtt.embedded.plugins;

import java.util.Collections;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;

/** The service registry of one embedded broker. Listeners run on the thread that changes a service, without a lock. Thread-safe. */
final class ServiceRegistry {
    enum Change {
        REGISTERED,
        MODIFIED,
        UNREGISTERING
    }

    private final Map<String, String> frameworkProperties;
    private final List<Service> services = new CopyOnWriteArrayList<>();
    private final List<BiConsumer<Change, Service>> listeners = new CopyOnWriteArrayList<>();
    private final AtomicLong lastId = new AtomicLong();
    private volatile int state = Bundle.ACTIVE;

    ServiceRegistry(Map<String, String> frameworkProperties) {
        this.frameworkProperties = frameworkProperties;
    }

    /** From now on the core treats the removal of a service as part of a shutdown. */
    void beginShutdown() {
        state = Bundle.STOPPING;
    }

    void addListener(BiConsumer<Change, Service> listener) {
        listeners.add(listener);
    }

    /** In the order of registration. */
    List<Service> services(String type) {
        return services.stream().filter(service -> service.provides(type)).toList();
    }

    Optional<Service> first(Class<?> type) {
        return services(type.getName()).stream().findFirst();
    }

    Service register(String owner, List<String> types, Object instance, Map<String, Object> properties) {
        Service service = new Service(bundle(owner), types, instance, properties);
        services.add(service);
        service.announce(Change.REGISTERED);
        return service;
    }

    /** Bundle listeners are never called: a bridge would stop the bridges of all brokers in the process. */
    BundleContext contextOf(String owner) {
        Function<Object[], Object> ignored = arguments -> null;
        return Partial.of(
                BundleContext.class,
                Map.of(
                        "getProperty", arguments -> frameworkProperties.get((String) arguments[0]),
                        "getBundle", arguments -> bundle(arguments == null ? owner : "system.bundle"),
                        "registerService",
                                arguments ->
                                        register(owner, typeNames(arguments[0]), arguments[1], toMap((Dictionary<?, ?>)
                                                arguments[2])),
                        "getServiceReference",
                                arguments -> first((Class<?>) arguments[0])
                                        .map(Service::getReference)
                                        .orElse(null),
                        "getService", arguments -> ((Reference) arguments[0]).service.instance,
                        "ungetService", arguments -> true,
                        "addBundleListener", ignored,
                        "removeBundleListener", ignored));
    }

    private Bundle bundle(String name) {
        return Partial.of(Bundle.class, Map.of("getSymbolicName", arguments -> name, "getState", arguments -> state));
    }

    private static List<String> typeNames(Object types) {
        if (types instanceof String[] names) {
            return List.of(names);
        }
        return List.of(types instanceof Class<?> type ? type.getName() : (String) types);
    }

    private static Map<String, Object> toMap(Dictionary<?, ?> dictionary) {
        Map<String, Object> map = new HashMap<>();
        if (dictionary != null) {
            Collections.list(dictionary.keys()).forEach(key -> map.put((String) key, dictionary.get(key)));
        }
        return map;
    }

    /** A registered service. */
    final class Service implements ServiceRegistration<Object> {
        private final long id = lastId.incrementAndGet();
        private final Reference reference = new Reference(this);
        private final Bundle bundle;
        private final List<String> types;
        private final Object instance;
        private volatile Map<String, Object> properties;

        private Service(Bundle bundle, List<String> types, Object instance, Map<String, Object> properties) {
            this.bundle = bundle;
            this.types = types;
            this.instance = instance;
            this.properties = Map.copyOf(properties);
        }

        boolean provides(String type) {
            return types.contains(type);
        }

        Object instance() {
            return instance;
        }

        Map<String, Object> properties() {
            return properties;
        }

        @Override
        public ServiceReference<Object> getReference() {
            return reference;
        }

        @Override
        public void setProperties(Dictionary<String, ?> changed) {
            properties = Map.copyOf(toMap(changed));
            announce(Change.MODIFIED);
        }

        @Override
        public void unregister() {
            if (services.remove(this)) {
                announce(Change.UNREGISTERING);
            }
        }

        private void announce(Change change) {
            listeners.forEach(listener -> listener.accept(change, this));
        }
    }

    /** Ordered as in OSGi: the greater one has the higher ranking, or else the lower service id. */
    private record Reference(Service service) implements ServiceReference<Object> {
        @Override
        public int compareTo(Object other) {
            Reference that = (Reference) other;
            int byRanking = Integer.compare(ranking(), that.ranking());
            return byRanking != 0 ? byRanking : Long.compare(that.service.id, service.id);
        }

        private int ranking() {
            return getProperty(Constants.SERVICE_RANKING) instanceof Integer ranking ? ranking : 0;
        }

        @Override
        public Object getProperty(String key) {
            return service.properties.get(key);
        }

        @Override
        public String[] getPropertyKeys() {
            return service.properties.keySet().toArray(String[]::new);
        }

        @Override
        public Dictionary<String, Object> getProperties() {
            return new Hashtable<>(service.properties);
        }

        @Override
        public Bundle getBundle() {
            return service.bundle;
        }

        @Override
        public Bundle[] getUsingBundles() {
            return null;
        }

        @Override
        public boolean isAssignableTo(Bundle bundle, String className) {
            return true;
        }

        @Override
        public <A> A adapt(Class<A> type) {
            return null;
        }
    }
}
