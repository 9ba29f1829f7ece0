package org.rmqtt.runtime.plugin;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.rmqtt.api.plugin.Readiness;

/**
 * What is known of a plug-in's readiness at one moment.
 *
 * @param failure why it has failed to start; empty if it has not
 * @param reports one for each of its {@link Readiness} services
 */
record PluginReadiness(String failure, List<Report> reports) {
    record Report(CompletableFuture<Void> ready, String trouble, boolean awaitsFirstCluster) {}

    /** Looks the services up each time. A service tracker would drop for good one whose component was too slow to activate. */
    static PluginReadiness of(String name, BundleContext context, Plugins plugins) {
        String failure = plugins.failure(name);
        List<Report> reports = new ArrayList<>();
        try {
            for (ServiceReference<Readiness> reference : context.getServiceReferences(Readiness.class, null)) {
                Bundle bundle = reference.getBundle();
                List<String> names = bundle == null ? List.of() : Plugins.names(bundle);
                // Getting the service of a failed component would activate it again.
                // The core reports for the session storage, and so do its back ends, whose names extend its name.
                if (names.isEmpty() || (failure.isEmpty() && names.stream().anyMatch(each -> each.startsWith(name)))) {
                    Optional.ofNullable(context.getService(reference))
                            .flatMap(service -> report(name, service, names.contains(name)))
                            .ifPresent(reports::add);
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
        return new PluginReadiness(failure, reports);
    }

    private static Optional<Report> report(String name, Readiness service, boolean isOwn) {
        try {
            return name.equals(service.plugin())
                    ? Optional.of(new Report(
                            Objects.requireNonNull(service.ready().toCompletableFuture()),
                            Objects.requireNonNull(service.trouble()),
                            service.awaitsFirstCluster()))
                    : Optional.empty();
        } catch (RuntimeException | LinkageError | StackOverflowError | AssertionError e) {
            return isOwn ? Optional.of(new Report(CompletableFuture.failedFuture(e), "", false)) : Optional.empty();
        }
    }

    /** The first stage that has not completed. */
    Optional<CompletableFuture<Void>> pending() {
        return reports.stream()
                .map(Report::ready)
                .filter(ready -> !ready.isDone())
                .findFirst();
    }

    boolean awaitsFirstCluster() {
        return reports.stream().anyMatch(Report::awaitsFirstCluster);
    }

    /** What the plug-in itself reports as wrong; empty if nothing. */
    String trouble() {
        return reports.stream()
                .map(Report::trouble)
                .filter(trouble -> !trouble.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** Why the plug-in is not ready, as the predicate of a sentence; empty if it is ready. */
    String problem() {
        if (reports.isEmpty()) {
            return failure.isEmpty() ? "has not started" : "failed to start: " + failure;
        }
        if (pending().isPresent()) {
            return trouble().isEmpty() ? "is not ready" : "is not ready: " + trouble();
        }
        try {
            reports.forEach(report -> report.ready().join());
            return "";
        } catch (CompletionException | CancellationException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            return "failed to become ready: " + Objects.requireNonNullElse(cause.getMessage(), cause);
        }
    }
}
