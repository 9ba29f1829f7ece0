package org.rmqtt.runtime.plugin;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.rmqtt.api.plugin.Readiness;

/** Asks the {@link Readiness} services. Thread-safe. */
final class ReadinessProbe {
    private static final long ANSWER_MILLIS = 1000;

    private final BundleContext context;
    private final LifecycleCalls calls;

    /** For each service of a custom bundle, the question in progress, or the answer that it is ready. */
    private final Map<ServiceReference<Readiness>, Question> questions = new ConcurrentHashMap<>();

    /** The patience ends with the answer, or at the timeout. */
    private record Question(CompletableFuture<Optional<Report>> answer, CompletableFuture<Boolean> patience) {}

    /** The answer of one service. The plug-in is null if the service has not named it. */
    record Report(
            @Nullable String plugin,
            CompletableFuture<Void> ready,
            boolean isPending,
            String trouble,
            boolean awaitsFirstCluster) {
        Optional<String> failure() {
            try {
                ready.getNow(null);
                return Optional.empty();
            } catch (CompletionException | CancellationException e) {
                Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
                return Optional.of(Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
            }
        }
    }

    ReadinessProbe(BundleContext context, LifecycleCalls calls) {
        this.context = context;
        this.calls = calls;
    }

    /**
     * Looks the services up each time. A service tracker would drop for good one whose component was too slow to activate.
     *
     * @param own the plug-in's bundle; null while getting its services would wait for an activation, or repeat a failed one
     */
    List<Report> reports(String name, @Nullable Bundle own) {
        List<Report> reports = new ArrayList<>();
        try {
            for (ServiceReference<Readiness> reference : context.getServiceReferences(Readiness.class, null)) {
                Bundle bundle = reference.getBundle();
                if (bundle == null) {
                    continue;
                }
                boolean isOwn = bundle.equals(own);
                if (isOwn || reportsForStorage(name, bundle)) {
                    boolean isOnlyPlugin = Plugins.names(bundle).size() <= 1;
                    (calls.isCustom(bundle) ? askOnAnotherThread(reference) : ask(reference))
                            .filter(report -> name.equals(report.plugin())
                                    || (isOwn && (isOnlyPlugin || report.plugin() == null)))
                            .ifPresent(reports::add);
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
        return reports;
    }

    /** The core reports for the session storage, and so do its back ends, whose names extend its name. */
    private static boolean reportsForStorage(String name, Bundle bundle) {
        return name.equals(Plugins.STORAGE)
                && (Plugins.names(bundle).isEmpty() || Plugins.mainName(bundle).startsWith(name + "-"));
    }

    private Optional<Report> ask(ServiceReference<Readiness> reference) {
        try {
            return Optional.ofNullable(context.getService(reference)).map(service -> {
                CompletableFuture<Void> ready = service.ready().toCompletableFuture();
                return ready.isDone()
                        ? new Report(service.plugin(), ready, false, "", false)
                        : new Report(
                                service.plugin(),
                                ready,
                                true,
                                Objects.requireNonNull(service.trouble()),
                                service.awaitsFirstCluster());
            });
        } catch (RuntimeException | LinkageError | StackOverflowError | AssertionError e) {
            return Optional.of(new Report(null, CompletableFuture.failedFuture(e), false, "", false));
        }
    }

    /** A service that blocks costs one thread, and delays its callers for one second in all. */
    private Optional<Report> askOnAnotherThread(ServiceReference<Readiness> reference) {
        Question fresh = new Question(new CompletableFuture<>(), new CompletableFuture<>());
        Question question = questions.putIfAbsent(reference, fresh);
        if (question == null) {
            question = fresh;
            Thread thread = new Thread(
                    () -> {
                        fresh.answer().complete(ask(reference));
                        fresh.patience().complete(true);
                    },
                    "rmqtt-readiness");
            thread.setDaemon(true);
            thread.start();
        }
        question.patience()
                .completeOnTimeout(false, ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        CompletableFuture<Optional<Report>> answer = question.answer();
        if (!answer.isDone()) {
            return Optional.of(new Report(null, new CompletableFuture<>(), true, "", false));
        }
        Optional<Report> report = answer.join();
        if (report.isEmpty()
                || report.get().isPending()
                || report.get().failure().isPresent()) {
            questions.remove(reference, question);
        }
        return report;
    }

    void forgetUnregistered() {
        questions.keySet().removeIf(reference -> reference.getBundle() == null);
    }
}
