package org.rmqtt.link;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.tenant.Tenant;

/** Warns while the access rules refuse a subscription of an accepted link, because its messages are then not queued. Thread-safe. */
final class RefusedFilters implements BrokerListener {

    /** The dialing side retries every 5 s. */
    static final long DURATION_NANOS = TimeUnit.SECONDS.toNanos(12);

    private static final int MAX_CHARS = 200;

    private record Refusal(String filter, long nanos) {}

    private final Predicate<String> isGranted;
    private final LongSupplier clock;

    /** The latest one of each link. */
    private final Map<String, Refusal> byName = new ConcurrentHashMap<>();

    RefusedFilters(Predicate<String> isGranted, LongSupplier clock) {
        this.isGranted = isGranted;
        this.clock = clock;
    }

    @Override
    public void onEvent(BrokerEvent event) {
        if (event instanceof BrokerEvent.AccessDenied denied && denied.action() == Authorizer.Action.SUBSCRIBE) {
            refused(GrantGate.nameOf(Tenant.localView(denied.client()).clientId()), denied.topic());
        }
    }

    void refused(String name, String filter) {
        if (isGranted.test(name)) {
            String shown = filter.substring(0, Math.min(filter.length(), MAX_CHARS));
            byName.keySet().removeIf(isGranted.negate());
            byName.put(name, new Refusal(shown.replaceAll("\\p{Cntrl}", " "), clock.getAsLong()));
        }
    }

    /** Empty if there is none. */
    String warning(String name) {
        Refusal last = byName.get(name);
        return last == null || clock.getAsLong() - last.nanos >= DURATION_NANOS
                ? ""
                : "cannot subscribe to " + last.filter
                        + ", so nothing is queued for it; allow the whole filter in the access rules, or narrow out of the grant";
    }
}
