package org.rmqtt.runtime.deploy;

import java.util.Arrays;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.api.tenant.TenantResolver;
import org.rmqtt.runtime.deploy.Trial.Phase;
import org.rmqtt.runtime.plugin.ComponentProblems;
import org.rmqtt.runtime.plugin.MissingRequirements;

/** Finds out whether a bundle works. It gets its services for each call, because any of them may be the one that is updated. */
record BundleHealth(BundleContext context) {
    /** A phase, with the reason if it is a bad one. */
    record Status(Phase phase, Failure failure) {
        Status(Phase phase) {
            this(phase, new Failure("", false));
        }
    }

    Status of(ManagedBundle managed, Bundle bundle) {
        if (managed.isActivating()) {
            return new Status(Phase.ACTIVATING);
        }
        Activation activation = managed.activation;
        return of(bundle, activation == null ? null : activation.failure());
    }

    /** The failure is that of the last start, if it is known. */
    Status of(Bundle bundle, @Nullable Failure startFailure) {
        if (bundle.getState() == Bundle.ACTIVE) {
            return ofComponents(bundle);
        }
        String missing = new MissingRequirements(context).of(bundle);
        if (!missing.isEmpty()) {
            return new Status(Phase.BUNDLE_FAILED, new Failure(missing, false));
        } else if (FrameworkCalls.isFragment(bundle)) {
            return new Status(bundle.getState() == Bundle.RESOLVED ? Phase.RUNNING : Phase.STOPPED);
        } else if (startFailure != null) {
            return new Status(Phase.BUNDLE_FAILED, startFailure);
        }
        return new Status(FrameworkCalls.isMarkedAsStarted(bundle) ? Phase.IDLE : Phase.STOPPED);
    }

    private Status ofComponents(Bundle bundle) {
        Status unknown = new Status(Phase.BLOCKED);
        return with(
                ServiceComponentRuntime.class,
                unknown,
                components -> with(
                        ConfigurationAdmin.class,
                        unknown,
                        configurations -> of(new ComponentProblems(context, components, configurations), bundle)));
    }

    private static Status of(ComponentProblems problems, Bundle bundle) {
        String failed = problems.failures(bundle);
        if (!failed.isEmpty()) {
            return new Status(Phase.COMPONENT_FAILED, new Failure(failed, true));
        }
        String unsatisfied = problems.unsatisfied(bundle);
        return new Status(unsatisfied.isEmpty() ? Phase.RUNNING : Phase.UNSATISFIED, new Failure(unsatisfied, true));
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

    /** Stops the core from waiting for security services that a bundle no longer has. */
    void dismissStandIns(Bundle bundle) {
        with(AccessControl.class, false, access -> {
            access.dismiss(bundle.getSymbolicName());
            return true;
        });
    }

    private <S, R> R with(Class<S> type, R absent, Function<S, R> action) {
        ServiceReference<S> reference = context.getServiceReference(type);
        S service = reference == null ? null : context.getService(reference);
        if (service == null) {
            return absent;
        }
        try {
            return action.apply(service);
        } finally {
            context.ungetService(reference);
        }
    }
}
