package org.rmqtt.runtime.plugin;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;

/** Explains why a bundle does not resolve, without trying to resolve it. Any thread. */
record MissingRequirements(BundleContext context) {
    private static final int MAX_LISTED = 5;

    /** The mandatory requirements that nothing satisfies, in one line; empty if there is none. */
    String of(Bundle bundle) {
        List<String> missing = find(bundle, new HashSet<>());
        return missing.size() <= MAX_LISTED
                ? String.join("; ", missing)
                : String.join("; ", missing.subList(0, MAX_LISTED)) + "; and " + (missing.size() - MAX_LISTED)
                        + " more";
    }

    private List<String> find(Bundle bundle, Set<Bundle> visited) {
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        if (revision == null || bundle.getState() != Bundle.INSTALLED || !visited.add(bundle)) {
            return List.of();
        }
        FrameworkWiring framework =
                context.getBundle(Constants.SYSTEM_BUNDLE_ID).adapt(FrameworkWiring.class);
        List<String> missing = new ArrayList<>();
        for (BundleRequirement requirement : revision.getDeclaredRequirements(null)) {
            if (isMandatory(requirement)) {
                Collection<BundleCapability> providers =
                        requirement.getNamespace().equals(BundleRevision.HOST_NAMESPACE)
                                ? Bundles.hosts(context, requirement)
                                : framework.findProviders(requirement);
                if (providers.isEmpty()) {
                    missing.add(describe(requirement));
                } else if (new WiringIsolation(new Deployments(context))
                        .allowed(requirement, providers)
                        .isEmpty()) {
                    missing.add("a deployed fragment cannot attach to a shipped bundle");
                } else {
                    unresolvable(providers, visited).ifPresent(missing::add);
                }
            }
        }
        return missing;
    }

    /** Why a provider does not resolve, if none of them does. A bundle is inspected only once. */
    private Optional<String> unresolvable(Collection<BundleCapability> providers, Set<Bundle> visited) {
        String reason = null;
        for (BundleCapability provider : providers) {
            Bundle bundle = provider.getRevision().getBundle();
            List<String> missing = find(bundle, visited);
            if (missing.isEmpty()) {
                return Optional.empty();
            }
            reason = "required bundle " + bundle.getSymbolicName() + " does not resolve: " + missing.get(0);
        }
        return Optional.ofNullable(reason);
    }

    static boolean isMandatory(BundleRequirement requirement) {
        return directive(requirement, Constants.RESOLUTION_DIRECTIVE, Constants.RESOLUTION_MANDATORY)
                        .equals(Constants.RESOLUTION_MANDATORY)
                && directive(requirement, Constants.EFFECTIVE_DIRECTIVE, Constants.EFFECTIVE_RESOLVE)
                        .equals(Constants.EFFECTIVE_RESOLVE);
    }

    private static String directive(BundleRequirement requirement, String name, String absent) {
        return requirement.getDirectives().getOrDefault(name, absent);
    }

    private String describe(BundleRequirement requirement) {
        String namespace = requirement.getNamespace();
        String filter = directive(requirement, Constants.FILTER_DIRECTIVE, "");
        String name = operand(filter, "(" + namespace + "=");
        String java = operand(filter, "(version=");
        if (namespace.equals("osgi.ee") && "JavaSE".equals(name) && java != null) {
            return "requires Java " + java + ", but the broker runs on Java "
                    + Runtime.version().feature();
        }
        return switch (name == null ? "" : namespace) {
            case BundleRevision.PACKAGE_NAMESPACE ->
                "missing package " + versioned(namespace, name, filter, Constants.VERSION_ATTRIBUTE);
            case BundleRevision.BUNDLE_NAMESPACE, BundleRevision.HOST_NAMESPACE ->
                "missing bundle " + versioned(namespace, name, filter, Constants.BUNDLE_VERSION_ATTRIBUTE);
            default -> "missing capability " + (namespace + " " + filter).strip();
        };
    }

    /** A name with the range that is required, and the versions that are installed instead. */
    private String versioned(String namespace, String name, String filter, String attribute) {
        String installed = Arrays.stream(context.getBundles())
                .map(bundle -> bundle.adapt(BundleRevision.class))
                .filter(Objects::nonNull)
                .flatMap(revision -> revision.getDeclaredCapabilities(namespace).stream())
                .map(BundleCapability::getAttributes)
                .filter(attributes -> name.equals(attributes.get(namespace)))
                .map(attributes -> String.valueOf(attributes.get(attribute)))
                .distinct()
                .collect(Collectors.joining(", "));
        return name + range(filter, attribute) + (installed.isEmpty() ? "" : " (installed: " + installed + ")");
    }

    /** The framework writes an exclusive bound as the negation of an inclusive one. */
    private static String range(String filter, String attribute) {
        String below = operand(filter, "(!(" + attribute + ">=");
        String above = operand(filter, "(!(" + attribute + "<=");
        String inclusive = filter.replaceAll("\\(!\\([^)]*\\)\\)", "");
        String from = operand(inclusive, "(" + attribute + ">=");
        String to = operand(inclusive, "(" + attribute + "<=");
        if (below == null && to == null) {
            return from == null || from.equals("0.0.0") ? "" : " >= " + from;
        }
        return (above != null ? " (" + above : " [" + Objects.requireNonNullElse(from, "0.0.0")) + ","
                + (below != null ? below + ")" : to + "]");
    }

    /** What follows the start of a comparison in a filter, or null. */
    private static String operand(String filter, String start) {
        Matcher matcher = Pattern.compile(Pattern.quote(start) + "([^)]*)\\)").matcher(filter);
        return matcher.find() ? matcher.group(1) : null;
    }
}
