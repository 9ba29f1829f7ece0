package org.rmqtt.runtime.plugin;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.util.promise.Promise;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.api.broker.PluginView.State;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.KeyCatalog;

/**
 * Plug-ins of RMQTT whose work the core does itself and that can be switched off all the same: the core has a component for
 * each, which is enabled or disabled. They are on unless somebody says otherwise. Any thread.
 */
final class CoreParts {
    private static final Map<String, String> COMPONENTS = DefaultPlugins.OF_THE_CORE.stream()
            .collect(Collectors.toMap(name -> name, name -> KeyCatalog.pid(name) + ".available"));

    private final ServiceComponentRuntime components;
    private Set<String> leftOut = Set.of();

    CoreParts(ServiceComponentRuntime components) {
        this.components = components;
    }

    /** Switches off what the configuration does not want; what somebody has switched by hand stays until that changes. */
    synchronized void leaveOut(Set<String> names) {
        Set<String> before = leftOut;
        leftOut = names;
        for (String name : COMPONENTS.keySet()) {
            if (before.contains(name) != names.contains(name)) {
                turn(name, !names.contains(name));
            }
        }
    }

    /** Switches a part on or off; false if the name is not one of these. */
    boolean turn(String name, boolean on) {
        String component = COMPONENTS.get(name);
        if (component == null) {
            return false;
        }
        for (ComponentDescriptionDTO part : descriptions(components.getComponentDescriptionDTOs(), component)) {
            await(on ? components.enableComponent(part) : components.disableComponent(part));
        }
        return true;
    }

    /** So that the first client after it sees the change; not for long, since the thread that makes it may be this one. */
    private static void await(Promise<Void> change) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        change.onResolve(() -> done.complete(null));
        done.completeOnTimeout(null, 1, TimeUnit.SECONDS).join();
    }

    /** Whether a name is one of these. */
    boolean has(String name) {
        return COMPONENTS.containsKey(name);
    }

    List<PluginView> views() {
        Collection<ComponentDescriptionDTO> all = components.getComponentDescriptionDTOs();
        return COMPONENTS.entrySet().stream()
                .map(part -> descriptions(all, part.getValue()).stream().allMatch(components::isComponentEnabled)
                        ? new PluginView(part.getKey(), "", State.ACTIVE, "")
                        : new PluginView(part.getKey(), "", State.STOPPED, "disabled"))
                .toList();
    }

    private static Collection<ComponentDescriptionDTO> descriptions(
            Collection<ComponentDescriptionDTO> all, String component) {
        return all.stream()
                .filter(description -> component.equals(description.name))
                .toList();
    }
}
