package org.rmqtt.runtime.plugin;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.condition.Condition;
import org.osgi.util.tracker.ServiceTracker;
import org.osgi.util.tracker.ServiceTrackerCustomizer;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.security.support.SecurityServices;
import org.rmqtt.api.tenant.TenantResolver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the security plug-ins for {@link RequiredPlugins}, and raises an alarm for each that is stopped. Refuses clients in the place of
 * one that cannot start or has not run in this process, and of the {@link LatePlugins}; the core does that for one that has run.
 * Thread-safe.
 */
final class SecurityWatch implements AlarmSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SecurityWatch.class);

    private static final List<Class<?>> ROLES =
            List.of(Authenticator.class, Authorizer.class, Gatekeeper.class, TenantResolver.class);

    private static final String NOT_ENFORCED = "its restrictions are not enforced";

    private final BundleContext context;
    private final ServiceComponentRuntime components;
    private final AccessControl access;
    private final RequiredPlugins required;
    private final LatePlugins late;
    private final Refuser refuser = new Refuser();
    private final ServiceTracker<Object, String> services;

    /** The security components of each revision of a running bundle. */
    private final Map<BundleWiring, List<ComponentDescriptionDTO>> known = new HashMap<>();

    /** The symbolic name of each security plug-in that has run in this process. */
    private final Map<String, String> bundles = new ConcurrentHashMap<>();

    private volatile List<Condition> alarms = List.of();

    /** Null while nothing has failed. */
    private SecurityServices refusal;

    private String refusedFor;
    private boolean hasChecked;
    private boolean isClosed;

    private static final class Refuser implements Gatekeeper, Authorizer {
        private static final String FAILED = "a security plug-in has failed";

        private volatile String reason = FAILED;

        @Override
        public Optional<AuthDecision.Deny> bars(ClientInfo client) {
            return Optional.of(new AuthDecision.Deny(ReasonCode.SERVER_UNAVAILABLE, reason));
        }

        @Override
        public Verdict authorize(ClientInfo client, Action action, String topic, QoS qos, boolean retain) {
            return new Verdict.Unavailable(reason, true);
        }
    }

    /** Does not get the services, which would activate their components. */
    private final class RoleListener implements ServiceTrackerCustomizer<Object, String> {
        @Override
        public String addingService(ServiceReference<Object> reference) {
            Bundle bundle = reference.getBundle();
            boolean isDeployed = bundle != null && new Deployments(context).has(bundle);
            if (bundle == null || Plugins.names(bundle).isEmpty() && !isDeployed) {
                return null;
            }
            String name = Plugins.mainName(bundle);
            bundles.put(name, bundle.getSymbolicName());
            if (!isDeployed) {
                required.started(name);
            }
            required.serviceAdded(name);
            return name;
        }

        @Override
        public void modifiedService(ServiceReference<Object> reference, String name) {}

        @Override
        public void removedService(ServiceReference<Object> reference, String name) {
            required.serviceRemoved(name);
        }
    }

    SecurityWatch(
            BundleContext context,
            ServiceComponentRuntime components,
            AccessControl access,
            RequiredPlugins required,
            LatePlugins late) {
        this.late = late;
        this.context = context;
        this.components = components;
        this.access = access;
        this.required = required;
        String filter = ROLES.stream()
                .map(role -> "(objectClass=" + role.getName() + ")")
                .collect(Collectors.joining("", "(|", ")"));
        try {
            services = new ServiceTracker<>(context, context.createFilter(filter), new RoleListener());
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
        services.open();
    }

    /** Inspects the components; after plug-ins have started, and at an interval. */
    synchronized void check() {
        if (isClosed) {
            return;
        }
        Set<BundleWiring> wirings = new HashSet<>();
        Set<String> starting = new HashSet<>();
        String failure = required.readError().orElse(null);
        for (Bundle bundle : context.getBundles()) {
            BundleWiring wiring = bundle.getState() == Bundle.ACTIVE ? bundle.adapt(BundleWiring.class) : null;
            if (wiring == null) {
                continue;
            }
            wirings.add(wiring);
            String name = Plugins.mainName(bundle);
            if (DefaultPlugins.SECURITY.contains(name) && isConfigured(name)) {
                // it registers its services when its configuration arrives, and refuses clients itself if that is
                // invalid
                starting.add(name);
                continue;
            }
            for (ComponentDescriptionDTO component : known.computeIfAbsent(wiring, this::securityComponents)) {
                failure = failure == null ? failure(name, component) : failure;
            }
        }
        known.keySet().retainAll(wirings);
        starting.removeAll(bundles.keySet());
        List<String> missing = required.missing().stream()
                .filter(name -> !starting.contains(name))
                .toList();
        for (String name : missing) {
            failure = failure == null && !bundles.containsKey(name) ? whyMissing(name) : failure;
        }
        Optional<LatePlugins.Refusal> notReady = late.refusal();
        if (failure != null) {
            refuser.reason = Refuser.FAILED;
        } else if (notReady.isPresent()) {
            refuser.reason = notReady.get().summary();
            failure = notReady.get().cause();
        }
        refuse(failure);
        raiseAlarms(missing);
        required.persist();
        hasChecked = true;
    }

    /** {@code rmqttd} configures each of its security plug-ins, but a container does not. */
    private boolean isConfigured(String plugin) {
        return Services.with(context, ConfiguredPlugins.class, true, container -> container.isConfigured(plugin));
    }

    private String whyMissing(String plugin) {
        if (Services.with(context, ConfiguredPlugins.class, false, container -> true)) {
            return "the security plug-in " + plugin + " is required, but "
                    + (isConfigured(plugin)
                            ? "its bundle is missing or stopped"
                            : "has no configuration " + KeyCatalog.pid(plugin))
                    + "; to run without it, add it to disabled_default_startups in org.rmqtt.plugins";
        }
        return required.isListed(plugin)
                ? plugin + " is in plugins.default_startups, but its bundle is missing or failed to start"
                : "the security plug-in " + plugin + " ran before the restart, but does not run now; start it,"
                        + " unload it through the API, or add it to plugins.disabled_default_startups";
    }

    private void raiseAlarms(List<String> missing) {
        List<String> released = required.released();
        // the jar may be gone, so that stopping the plug-in could not dismiss its bundle
        released.stream().map(bundles::get).filter(Objects::nonNull).forEach(access::dismiss);
        Set<String> awaited = access.awaitedBundles();
        List<Condition> found = new ArrayList<>();
        for (String plugin : missing) {
            boolean refuses = !bundles.containsKey(plugin) || awaited.contains(bundles.get(plugin));
            found.add(alarm(plugin, refuses ? "clients are refused until it is started or unloaded" : NOT_ENFORCED));
        }
        for (String plugin : released) {
            // only the stand-in of a tenant resolver outlasts its dismissal
            if (awaited.contains(bundles.getOrDefault(plugin, ""))) {
                found.add(alarm(
                        plugin,
                        "every CONNECT is refused until it is started. After a restart without it, the clients of"
                                + " all tenants share one set of topics"));
                continue;
            }
            found.add(alarm(plugin, NOT_ENFORCED));
            if (!hasChecked) {
                LOG.warn(
                        "Security plug-in {} was unloaded or removed from the configuration: {}", plugin, NOT_ENFORCED);
            }
            required.expire(plugin);
        }
        alarms = List.copyOf(found);
    }

    private static Condition alarm(String plugin, String consequence) {
        return new Condition(AlarmKind.SECURITY, plugin, "Security plug-in " + plugin + " is stopped: " + consequence);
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
        if (failure != null && !failure.equals(refusedFor)) {
            refusal = refusal == null ? new SecurityServices(context, "The node", refuser) : refusal;
            refusal.configure(() -> {
                throw new IllegalArgumentException(failure);
            });
        } else if (failure == null && (refusal != null || !hasChecked)) {
            if (refusal != null) {
                refusal.close();
                refusal = null;
            }
            // at the first check, the refusal of this bundle's previous revision
            access.dismiss(context.getBundle().getSymbolicName());
        }
        refusedFor = failure;
    }

    @Override
    public List<Condition> conditions() {
        return alarms;
    }

    /** Its services go with the bundle, so that nobody gets in while the broker shuts down. */
    @Override
    public synchronized void close() {
        isClosed = true;
        services.close();
        required.persist();
    }
}
