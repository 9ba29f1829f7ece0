package org.rmqtt.runtime.plugin;

import java.util.Collection;
import java.util.List;
import org.osgi.framework.hooks.resolver.ResolverHook;
import org.osgi.framework.hooks.resolver.ResolverHookFactory;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;

/**
 * Keeps shipped bundles from wiring to deployed ones. A change of the deployed jar would otherwise refresh them, and with the transport
 * or the core, disconnect all clients. A jar that replaces a shipped bundle counts as shipped. Any thread.
 */
public record WiringIsolation(Deployments deployments) implements ResolverHookFactory, ResolverHook {
    /** The candidates to which a requirement may be wired. */
    List<BundleCapability> allowed(BundleRequirement requirement, Collection<BundleCapability> candidates) {
        boolean isDeployed = deployments.has(requirement.getRevision().getBundle());
        List<BundleCapability> sameSource = candidates.stream()
                .filter(each -> deployments.has(each.getRevision().getBundle()) == isDeployed)
                .toList();
        if (requirement.getNamespace().equals(BundleRevision.HOST_NAMESPACE)) {
            // a host and its fragments are refreshed together, so neither direction is safe
            return sameSource;
        }
        // only a replacement can need something that is not shipped
        boolean needsLibrary = sameSource.isEmpty() && MissingRequirements.isMandatory(requirement);
        return isDeployed || needsLibrary ? List.copyOf(candidates) : sameSource;
    }

    @Override
    public ResolverHook begin(Collection<BundleRevision> triggers) {
        return this;
    }

    @Override
    public void filterMatches(BundleRequirement requirement, Collection<BundleCapability> candidates) {
        candidates.retainAll(allowed(requirement, candidates));
    }

    @Override
    public void filterResolvable(Collection<BundleRevision> candidates) {}

    @Override
    public void filterSingletonCollisions(BundleCapability singleton, Collection<BundleCapability> collisions) {}

    @Override
    public void end() {}
}
