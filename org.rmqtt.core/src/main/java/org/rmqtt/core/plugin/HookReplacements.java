package org.rmqtt.core.plugin;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.broker.MissingHooks;
import org.rmqtt.api.plugin.DeliveryInterceptor;
import org.rmqtt.api.plugin.FilterInterceptor;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.core.env.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The hooks that are awaited, apart from security services. Thread-safe. */
public final class HookReplacements implements MissingHooks {
    /** How long requests wait for the successor of a hook or of a security service. */
    static final long TIMEOUT_MILLIS = 10_000;

    /** Operators know the logger by this name. */
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.plugin.Hooks");

    private final Environment env;
    private final Ranked<PublishInterceptor> publish;
    private final Ranked<FilterInterceptor> filter;
    private final Ranked<DeliveryInterceptor> delivery;
    private final List<Ranked<?>> all;

    /** The callers of {@code others} cannot wait, and use the old service until its successor arrives. */
    HookReplacements(
            Environment env,
            Ranked<PublishInterceptor> publish,
            Ranked<FilterInterceptor> filter,
            Ranked<DeliveryInterceptor> delivery,
            List<Ranked<?>> others) {
        this.env = env;
        this.publish = publish;
        this.filter = filter;
        this.delivery = delivery;
        all = Stream.<Ranked<?>>concat(Stream.of(publish, filter, delivery), others.stream())
                .toList();
    }

    /** Ends the wait for a successor, unless that has arrived. */
    static void timeOut(String bundle, Class<?> type, Replacement<?> replacement) {
        if (replacement.timedOut().complete(true)) {
            LOG.warn(
                    "Timed out after {} s waiting for the {} of plug-in {}; no traffic bypasses it. Fix the plug-in, or"
                            + " stop or remove it",
                    TIMEOUT_MILLIS / 1000,
                    type.getSimpleName(),
                    bundle);
        }
    }

    @Override
    public Set<String> bundles() {
        return all.stream().flatMap(hooks -> hooks.awaited().stream()).collect(Collectors.toSet());
    }

    @Override
    public void expect(String bundle, List<String> services) {
        expect(publish, bundle, services, (_, _) -> PublishInterception.FAILED);
        expect(filter, bundle, services, (_, text) -> text);
        expect(delivery, bundle, services, (_, _) -> Optional.empty());
    }

    private <T> void expect(Ranked<T> hooks, String bundle, List<String> services, T placeholder) {
        hooks.expect(bundle, Collections.frequency(services, hooks.type().getName()), placeholder, () -> {
            Replacement<T> replacement = new Replacement<>(false);
            var unused = env.schedule(() -> timeOut(bundle, hooks.type(), replacement), TIMEOUT_MILLIS);
            return replacement;
        });
    }

    @Override
    public void dismiss(String bundle) {
        all.forEach(hooks -> hooks.dismiss(bundle));
    }
}
