package org.rmqtt.runtime.deploy;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.api.tenant.TenantResolver;
import org.rmqtt.runtime.plugin.Services;

/**
 * The core refuses requests in the place of each security service that has gone. That must end for a service that only a rejected
 * version had, but not before the restored version enforces everything that it did before. Confined to the deployer's thread.
 */
final class StandIns {
    private final BundleContext context;

    /** The security services that a bundle had before an update that was rolled back, until it has them again. */
    private final Map<ManagedBundle, Set<String>> expected = new HashMap<>();

    StandIns(BundleContext context) {
        this.context = context;
    }

    /** The types of the security services that a bundle has registered. */
    static Set<String> securityServices(Bundle bundle) {
        Set<String> roles = Stream.of(Authenticator.class, Authorizer.class, Gatekeeper.class, TenantResolver.class)
                .map(Class::getName)
                .collect(Collectors.toSet());
        return Stream.ofNullable(bundle.getRegisteredServices())
                .flatMap(Arrays::stream)
                .flatMap(service -> Arrays.stream((String[]) service.getProperty(Constants.OBJECTCLASS)))
                .filter(roles::contains)
                .collect(Collectors.toSet());
    }

    void expect(ManagedBundle managed, Set<String> services) {
        expected.put(managed, services);
    }

    void forget(ManagedBundle managed) {
        expected.remove(managed);
    }

    void dismissRestored(Predicate<Bundle> isReady) {
        expected.entrySet().removeIf(each -> {
            Bundle bundle = each.getKey().installed();
            return bundle == null
                    || each.getValue().isEmpty()
                    || (isReady.test(bundle)
                            && securityServices(bundle).containsAll(each.getValue())
                            && dismiss(bundle));
        });
    }

    private boolean dismiss(Bundle bundle) {
        return Services.with(context, AccessControl.class, true, access -> {
            access.dismiss(bundle.getSymbolicName());
            return true;
        });
    }
}
