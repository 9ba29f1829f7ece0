package org.rmqtt.api.security.support;

import java.nio.file.Path;
import java.util.Hashtable;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.config.ConfigFile;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.api.tenant.TenantResolver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers a security plug-in in each of its roles (authenticator, authoriser, gatekeeper, tenant resolver), and tells the broker of changes. */
public final class SecurityServices implements Readiness, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SecurityServices.class);

    /** The priority of {@code rmqtt-acl}. Its last rule allows all, so it has to come after plug-ins of any ranking. */
    private static final int LAST = 10;

    private final BundleContext context;
    private final String plugin;
    private final Object service;
    private ServiceRegistration<?> registration;
    private ServiceRegistration<Readiness> readiness;
    private int ranking = Integer.MAX_VALUE;
    private volatile String trouble = "";

    /** Nothing is registered before {@link #configure}. */
    public SecurityServices(BundleContext context, String plugin, Object service) {
        this.context = context;
        this.plugin = plugin;
        this.service = service;
    }

    /**
     * Lets the plug-in take settings. If it refuses its first ones it is registered all the same, and has to refuse every client.
     *
     * @param taker gives RMQTT's {@code priority}; or changes nothing and says why with an {@link IllegalArgumentException}
     */
    public synchronized void configure(IntSupplier taker) {
        try {
            int priority = taker.getAsInt();
            ranking = priority <= LAST ? Integer.MIN_VALUE + priority : priority;
            trouble = "";
        } catch (IllegalArgumentException e) {
            if (registration != null && trouble.isEmpty()) {
                LOG.error(
                        "Invalid settings for {}; the previous settings remain in effect: {}", plugin, e.getMessage());
                return;
            }
            trouble = plugin + " refuses clients until this is fixed: " + e.getMessage();
            LOG.error("{}", trouble);
        }
        if (registration == null) {
            String[] roles = Stream.of(Authorizer.class, Authenticator.class, Gatekeeper.class, TenantResolver.class)
                    .filter(role -> role.isInstance(service))
                    .map(Class::getName)
                    .toArray(String[]::new);
            registration = context.registerService(roles, service, properties());
            readiness = context.registerService(Readiness.class, this, null);
        } else {
            changed();
        }
        if (trouble.isEmpty()) {
            LOG.info("Applied the settings of {}", plugin);
        }
    }

    /** Rules or users have changed: connected clients are looked at again. */
    public synchronized void changed() {
        if (registration != null) {
            registration.setProperties(properties());
        }
    }

    private Hashtable<String, Object> properties() {
        return new Hashtable<>(Map.of(Constants.SERVICE_RANKING, ranking, AccessControl.GUARDS, true));
    }

    /** The file that a setting names: beside {@code rmqtt.toml}, unless only the working directory has it. Null for an empty text. */
    public Path file(String name) {
        return ConfigFile.beside(context.getProperty("rmqtt.config.file"), name);
    }

    @Override
    public String plugin() {
        return plugin;
    }

    @Override
    public CompletionStage<Void> ready() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public String trouble() {
        return trouble;
    }

    @Override
    public synchronized void close() {
        readiness.unregister();
        registration.unregister();
        registration = null;
    }
}
