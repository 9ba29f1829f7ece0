package org.rmqtt.embedded.plugins;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.rmqtt.embedded.plugins.ServiceRegistry.Change;
import org.rmqtt.embedded.plugins.ServiceRegistry.Service;

/**
 * An active Declarative Services component. It is activated once and never modified. Target filters are ignored, and a reference is
 * bound to every service of its type.
 */
final class Component {
    private final ComponentDescription description;
    private final ServiceRegistry registry;
    private final BundleContext context;
    private final Map<String, Object> properties;
    private final Object instance;
    private final Service registration;

    /** Activates the component and registers its services. */
    Component(String name, Map<String, Object> configuration, ServiceRegistry registry) {
        this.registry = registry;
        description = ComponentDescription.read(name);
        context = registry.contextOf(name);
        properties = new HashMap<>(description.properties());
        properties.putAll(configuration);
        instance = construct();
        description.references().forEach(this::track);
        call(description.activate(), this::activationArgument);
        registration = registry.register(name, description.provides(), instance, properties);
    }

    void deactivate() {
        registration.unregister();
        call(description.deactivate(), this::activationArgument);
    }

    private Object construct() {
        Constructor<?> constructor = Arrays.stream(description.implementation().getConstructors())
                .filter(each -> each.getParameterCount() == description.init())
                .findFirst()
                .orElseThrow();
        try {
            return constructor.newInstance(arguments(constructor, this::activationArgument));
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    private Object activationArgument(Class<?> type) {
        if (type == BundleContext.class) {
            return context;
        }
        if (type == Map.class) {
            return properties;
        }
        return registry.first(type)
                .map(Service::instance)
                .orElseThrow(() -> new IllegalStateException(
                        description.name() + " requires " + type.getName() + ", which the embedded broker lacks"));
    }

    private void track(ComponentDescription.Reference reference) {
        registry.services(reference.type()).forEach(service -> onChange(reference, Change.REGISTERED, service));
        registry.addListener((change, service) -> {
            if (service.provides(reference.type())) {
                onChange(reference, change, service);
            }
        });
    }

    private void onChange(ComponentDescription.Reference reference, Change change, Service service) {
        String method = switch (change) {
            case REGISTERED -> reference.bind();
            case MODIFIED -> reference.updated();
            case UNREGISTERING -> reference.unbind();
        };
        call(method, type -> {
            if (type == ServiceReference.class) {
                return service.getReference();
            }
            return type == Map.class ? service.properties() : service.instance();
        });
    }

    private void call(String name, Function<Class<?>, Object> argument) {
        if (name.isEmpty()) {
            return;
        }
        Method method = Stream.<Class<?>>iterate(description.implementation(), Objects::nonNull, Class::getSuperclass)
                .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow();
        method.setAccessible(true);
        try {
            method.invoke(instance, arguments(method, argument));
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    private static Object[] arguments(Executable target, Function<Class<?>, Object> argument) {
        return Arrays.stream(target.getParameterTypes()).map(argument).toArray();
    }

    private IllegalStateException failure(ReflectiveOperationException e) {
        Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
        return new IllegalStateException(description.name() + " failed: " + cause.getMessage(), cause);
    }
}
