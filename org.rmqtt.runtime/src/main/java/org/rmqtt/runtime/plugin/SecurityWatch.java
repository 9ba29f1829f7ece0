package org.rmqtt.runtime.plugin;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.condition.Condition;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.security.support.SecurityServices;
import org.rmqtt.api.tenant.TenantResolver;

/**
 * Refuses clients in the place of a security component that cannot start, and raises an alarm for a security plug-in that was stopped.
 * Thread-safe.
 */
final class SecurityWatch implements AlarmSource, AutoCloseable {
    private static final List<Class<?>> ROLES =
            List.of(Authenticator.class, Authorizer.class, Gatekeeper.class, TenantResolver.class);

    private static final long UNLISTED_ALARM_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final BundleContext context;
    private final ServiceComponentRuntime components;
    private final AccessControl access;

    /** The security components of each revision of a running bundle. */
    private final Map<BundleWiring, List<ComponentDescriptionDTO>> known = new HashMap<>();

    /** The security plug-ins that have run, and are meant to. */
    private final Set<String> expected = ConcurrentHashMap.newKeySet();

    private volatile Set<String> running = Set.of();

    /** When the configuration stopped a running one. That is deliberate, so its alarm clears by itself. */
    private final Map<String, Long> unlistedNanos = new ConcurrentHashMap<>();

    /** Those that are listed and have not run yet, perhaps since their jar is missing. */
    private final Set<String> awaited = new TreeSet<>();

    /** Null while nothing has failed. */
    private SecurityServices refusal;

    private boolean isClosed;

    private static final class Refuser implements Gatekeeper, Authorizer {
        private static final String REASON = "a security plug-in has failed";

        @Override
        public Optional<AuthDecision.Deny> bars(ClientInfo client) {
            return Optional.of(new AuthDecision.Deny(ReasonCode.SERVER_UNAVAILABLE, REASON));
        }

        @Override
        public Verdict authorize(ClientInfo client, Action action, String topic, QoS qos, boolean retain) {
            return new Verdict.Unavailable(REASON, true);
        }
    }

    SecurityWatch(BundleContext context, ServiceComponentRuntime components, AccessControl access) {
        this.context = context;
        this.components = components;
        this.access = access;
    }

    /** The configuration lists a plug-in. */
    synchronized void listed(String plugin) {
        unlistedNanos.remove(plugin);
        if (DefaultPlugins.SECURITY.contains(plugin)) {
            awaited.add(plugin);
        }
    }

    /** The configuration no longer lists a plug-in. */
    synchronized void unlisted(String plugin) {
        if (expected.remove(plugin) && running.contains(plugin)) {
            unlistedNanos.put(plugin, System.nanoTime());
        }
        awaited.remove(plugin);
    }

    /** Inspects the components; after plug-ins have started, and at an interval. */
    synchronized void check() {
        if (isClosed) {
            return;
        }
        Set<BundleWiring> wirings = new HashSet<>();
        Set<String> active = new HashSet<>();
        String failure = null;
        for (Bundle bundle : context.getBundles()) {
            BundleWiring wiring = bundle.getState() == Bundle.ACTIVE ? bundle.adapt(BundleWiring.class) : null;
            if (wiring == null) {
                continue;
            }
            wirings.add(wiring);
            String name = Objects.requireNonNullElse(
                    bundle.getHeaders("").get(PluginRegistry.HEADER), bundle.getSymbolicName());
            if (DefaultPlugins.SECURITY.contains(name)) {
                // it refuses clients itself
                active.add(name);
                continue;
            }
            for (ComponentDescriptionDTO component : known.computeIfAbsent(wiring, this::securityComponents)) {
                active.add(name);
                failure = failure == null ? failure(name, component) : failure;
            }
        }
        known.keySet().retainAll(wirings);
        active.stream().filter(name -> !unlistedNanos.containsKey(name)).forEach(expected::add);
        running = active;
        awaited.removeAll(active);
        refuse(
                failure != null || awaited.isEmpty()
                        ? failure
                        : awaited.iterator().next()
                                + " is in plugins.default_startups, but its bundle is missing or failed to start");
    }

    private List<ComponentDescriptionDTO> securityComponents(BundleWiring wiring) {
        boolean usesSecurity = wiring.getRequiredWires(PackageNamespace.PACKAGE_NAMESPACE).stream()
                .anyMatch(wire -> Authorizer.class
                        .getPackageName()
                        .equals(wire.getCapability().getAttributes().get(PackageNamespace.PACKAGE_NAMESPACE)));
        return !usesSecurity
                ? List.of()
                : components.getComponentDescriptionDTOs(wiring.getBundle()).stream()
                        .filter(component ->
                                Arrays.stream(component.serviceInterfaces).anyMatch(SecurityWatch::isRole))
                        .toList();
    }

    private static boolean isRole(String service) {
        return ROLES.stream().anyMatch(role -> role.getName().equals(service));
    }

    /** Why a component does not work; null if it does, or is not configured to start. */
    private String failure(String plugin, ComponentDescriptionDTO component) {
        for (ComponentConfigurationDTO each : components.getComponentConfigurationDTOs(component)) {
            if (each.state == ComponentConfigurationDTO.FAILED_ACTIVATION) {
                return plugin + " failed to start: "
                        + String.valueOf(each.failure).lines().findFirst().orElse("");
            } else if (each.state == ComponentConfigurationDTO.UNSATISFIED_REFERENCE) {
                return plugin + " is missing a required service";
            }
        }
        return null;
    }

    private void refuse(String failure) {
        if (failure != null && refusal == null) {
            refusal = new SecurityServices(context, "The node", new Refuser());
            refusal.configure(() -> {
                throw new IllegalArgumentException(failure);
            });
        } else if (failure == null && refusal != null) {
            refusal.close();
            refusal = null;
            access.dismiss(context.getBundle().getSymbolicName());
        }
    }

    @Override
    public List<Condition> conditions() {
        Set<String> active = running;
        unlistedNanos.values().removeIf(since -> System.nanoTime() - since > UNLISTED_ALARM_NANOS);
        return Stream.concat(expected.stream(), unlistedNanos.keySet().stream())
                .distinct()
                .filter(plugin -> !active.contains(plugin))
                .sorted()
                .map(plugin -> new Condition(
                        "security",
                        plugin,
                        "Security plug-in " + plugin + " is stopped: "
                                + (plugin.equals("rmqtt-tenants")
                                        ? "if it had tenants, every CONNECT is refused"
                                        : "its restrictions are not enforced")))
                .toList();
    }

    /** Its services go with the bundle, so that nobody gets in while the broker shuts down. */
    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
