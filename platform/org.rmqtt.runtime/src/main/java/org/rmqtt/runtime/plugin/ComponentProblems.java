package org.rmqtt.runtime.plugin;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.UnsatisfiedReferenceDTO;
import org.osgi.service.metatype.MetaTypeInformation;
import org.osgi.service.metatype.MetaTypeService;
import org.osgi.service.metatype.ObjectClassDefinition;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.config.KeyCatalog;

/** Explains why the components of a started bundle do not run. Any thread. */
record ComponentProblems(BundleContext context, ServiceComponentRuntime components, ConfigurationAdmin configurations) {
    private static final String CAUSED_BY = "Caused by: ";
    private static final Pattern WRAPPER = Pattern.compile(
            "[\\w.]+\\.(InvocationTargetException|ExceptionInInitializerError|ComponentException)\\b.*");
    private static final Pattern MISSING_CLASS = Pattern.compile("NoClassDefFoundError: \\[*L?([\\w/]+)/[\\w$]+;?$");

    /**
     * The problems in one line; empty if there is none.
     *
     * @param prefix selects the plug-in's components by name
     * @param isDeployed whether the bundle is not a shipped one, which may have components that are meant to stay unconfigured
     */
    String of(String plugin, Bundle bundle, String prefix, boolean isDeployed) {
        List<String> problems = new ArrayList<>();
        Collection<ComponentDescriptionDTO> all = components.getComponentDescriptionDTOs(bundle);
        for (ComponentDescriptionDTO description : all) {
            if (!description.name.startsWith(prefix)) {
                continue;
            }
            for (ComponentConfigurationDTO component : components.getComponentConfigurationDTOs(description)) {
                if (component.state == ComponentConfigurationDTO.FAILED_ACTIVATION) {
                    problems.add(description.name + " failed: " + cause(component.failure));
                    problems.addAll(missingKeys(bundle, description, component.properties));
                } else if (component.state == ComponentConfigurationDTO.UNSATISFIED_REFERENCE
                        && !isBeingSwitchedOn(plugin, component)) {
                    problems.add(description.name + " is waiting for "
                            + Arrays.stream(component.unsatisfiedReferences)
                                    .map(reference -> service(description, reference))
                                    .collect(Collectors.joining(", ")));
                }
            }
            String pid = isDeployed ? missingPid(description) : null;
            // beside a component that runs, one with a PID of its own is an optional feature
            if (KeyCatalog.pid(plugin).equals(pid)) {
                problems.add("missing configuration file " + plugin + ".toml");
                problems.addAll(missingKeys(bundle, description, Map.of()));
            } else if (pid != null && all.stream().allMatch(each -> missingPid(each) != null)) {
                problems.add("missing configuration with PID " + pid);
                problems.addAll(missingKeys(bundle, description, Map.of()));
            }
        }
        return problems.stream().distinct().collect(Collectors.joining("; "));
    }

    /**
     * Why a component has failed to activate; empty if none has.
     *
     * @param verifies whether to find invalid descriptions and classes too, which is slow
     */
    String failure(Bundle bundle, String prefix, boolean verifies) {
        Collection<ComponentDescriptionDTO> all = components.getComponentDescriptionDTOs(bundle);
        String declared = bundle.getHeaders("").get("Service-Component");
        if (verifies && all.isEmpty() && declared != null && !declared.isBlank() && !declared.contains("*")) {
            return "no valid component description in " + declared;
        }
        for (ComponentDescriptionDTO description : all) {
            if (!description.name.startsWith(prefix)) {
                continue;
            }
            for (ComponentConfigurationDTO component : components.getComponentConfigurationDTOs(description)) {
                if (component.state == ComponentConfigurationDTO.FAILED_ACTIVATION) {
                    return description.name + " failed: " + cause(component.failure);
                } else if (verifies && component.state != ComponentConfigurationDTO.ACTIVE) {
                    try {
                        // SCR only logs this failure
                        bundle.loadClass(description.implementationClass);
                    } catch (ClassNotFoundException | LinkageError e) {
                        return description.name + " failed: " + cause(e.toString());
                    }
                }
            }
        }
        return "";
    }

    /** A component that SCR activates now, because its configuration or a service has arrived after the bundle's start. */
    Optional<String> activating(Bundle bundle, String prefix) {
        return configurationsOf(bundle)
                .filter(each -> each.state == ComponentConfigurationDTO.SATISFIED && each.description.immediate)
                .map(each -> each.description.name)
                .filter(name -> name.startsWith(prefix))
                .findFirst();
    }

    /** Whether a component runs only when the plug-in is requested by name. */
    boolean awaitsSwitch(String plugin, Bundle bundle) {
        return components.getComponentDescriptionDTOs(bundle).stream()
                .flatMap(description -> Stream.concat(
                        description.properties.values().stream(),
                        Arrays.stream(description.references).map(reference -> reference.target)))
                .anyMatch(target -> String.valueOf(target).endsWith(PluginRegistry.CONDITION + plugin + ")"));
    }

    private Stream<ComponentConfigurationDTO> configurationsOf(Bundle bundle) {
        return components.getComponentDescriptionDTOs(bundle).stream()
                .flatMap(description -> components.getComponentConfigurationDTOs(description).stream());
    }

    /** The plug-in's condition is registered, but SCR may still be binding it on another thread. */
    private static boolean isBeingSwitchedOn(String plugin, ComponentConfigurationDTO component) {
        return Arrays.stream(component.unsatisfiedReferences)
                .allMatch(reference ->
                        String.valueOf(reference.target).endsWith(PluginRegistry.CONDITION + plugin + ")"));
    }

    /** The first exception of a stack trace that is not a mere wrapper. */
    static String cause(String trace) {
        List<String> lines = String.valueOf(trace).lines().toList();
        List<String> causes = Stream.concat(
                        lines.stream().limit(1),
                        lines.stream()
                                .filter(line -> line.startsWith(CAUSED_BY))
                                .map(line -> line.substring(CAUSED_BY.length())))
                .toList();
        String cause = causes.stream()
                .filter(WRAPPER.asMatchPredicate().negate())
                .findFirst()
                .orElse(causes.isEmpty() ? "" : causes.get(0));
        Matcher missing = MISSING_CLASS.matcher(cause);
        return missing.find()
                ? cause + "; add " + missing.group(1).replace('/', '.') + " to Import-Package, or embed it"
                : cause;
    }

    private static String service(ComponentDescriptionDTO description, UnsatisfiedReferenceDTO unsatisfied) {
        String type = Arrays.stream(description.references)
                .filter(reference -> reference.name.equals(unsatisfied.name))
                .map(reference -> reference.interfaceName)
                .findFirst()
                .orElse(unsatisfied.name);
        return "service " + type + (unsatisfied.target == null ? "" : " " + unsatisfied.target);
    }

    /** A PID that the component requires and Config Admin does not have, or null. */
    private String missingPid(ComponentDescriptionDTO description) {
        if (!"require".equals(description.configurationPolicy) || !components.isComponentEnabled(description)) {
            return null;
        }
        try {
            for (String pid : description.configurationPid) {
                if (configurations.listConfigurations("(|(service.pid=" + pid + ")(service.factoryPid=" + pid + "))")
                        == null) {
                    return pid;
                }
            }
            return null;
        } catch (IOException | InvalidSyntaxException e) {
            // unknown, so nothing is reported
            return null;
        }
    }

    /** The keys that Metatype declares as required, and that have neither a value nor a default. */
    private List<String> missingKeys(Bundle bundle, ComponentDescriptionDTO description, Map<String, Object> values) {
        ServiceReference<MetaTypeService> reference = context.getServiceReference(MetaTypeService.class);
        MetaTypeService metatypes = reference == null ? null : context.getService(reference);
        if (metatypes == null) {
            return List.of();
        }
        try {
            MetaTypeInformation information = metatypes.getMetaTypeInformation(bundle);
            return Stream.ofNullable(information)
                    .flatMap(each -> Stream.ofNullable(each.getPids()).flatMap(Arrays::stream))
                    .filter(List.of(description.configurationPid)::contains)
                    .flatMap(pid -> Stream.ofNullable(information
                            .getObjectClassDefinition(pid, null)
                            .getAttributeDefinitions(ObjectClassDefinition.REQUIRED)))
                    .flatMap(Arrays::stream)
                    // an empty list as the default looks like no default
                    .filter(key -> key.getDefaultValue() == null && key.getCardinality() == 0)
                    .filter(key -> values == null || !values.containsKey(key.getID()))
                    .map(key -> "missing key " + key.getID())
                    .toList();
        } finally {
            context.ungetService(reference);
        }
    }
}
