package org.rmqtt.session.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.rmqtt.api.journal.Journal;

class SessionStorageTest {
    @TempDir
    Path data;

    private final CompletableFuture<Void> recovered = new CompletableFuture<>();
    private final Set<Object> unregistered = ConcurrentHashMap.newKeySet();

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** The core recovers its sessions while the journal is being registered. */
    private ServiceRegistration<?> register(Object type) {
        if (type.equals(Journal.class)) {
            recovered.join();
        }
        return fake(ServiceRegistration.class, (proxy, unregister, none) -> unregistered.add(type));
    }

    @Test
    void activationDoesNotWaitForTheRecoveryButDeactivationDoes() {
        BundleContext context = fake(
                BundleContext.class,
                (proxy, method, arguments) ->
                        method.getName().equals("getProperty") ? data.toString() : register(arguments[0]));
        Configuration empty = fake(Configuration.class, (proxy, method, arguments) -> null);
        ConfigurationAdmin admin = fake(ConfigurationAdmin.class, (proxy, method, arguments) -> empty);

        SessionStorage storage;
        try {
            storage = assertTimeoutPreemptively(
                    Duration.ofMinutes(5), () -> new SessionStorage(context, Map.of(), admin));
        } finally {
            recovered.complete(null);
        }
        storage.deactivate();

        assertThat(unregistered).contains(Journal.class);
    }
}
