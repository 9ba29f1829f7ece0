package org.rmqtt.http.api.figures;

import com.google.gson.JsonArray;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.api.broker.TenantView;

/** The usage of tenants as metrics. */
public final class TenantFigures {
    /** Each tenant is a label value, so their number is bounded. */
    private static final int MAX_LABELS = 1000;

    private TenantFigures() {}

    /** The tenants that store the most bytes, the largest first. */
    public static List<TenantView> largest(List<TenantView> tenants, int limit) {
        return tenants.stream()
                .sorted(Comparator.comparingLong(TenantFigures::bytes).reversed())
                .limit(limit)
                .toList();
    }

    /** What a tenant stores in retained and queued messages together. */
    public static long bytes(TenantView tenant) {
        return tenant.retainedBytes() + tenant.queuedBytes();
    }

    /** The values of one tenant by name. */
    public static Map<String, Long> values(TenantView tenant) {
        Map<String, Long> values = new LinkedHashMap<>();
        values.put("sessions", (long) tenant.sessions());
        values.put("retained_messages", (long) tenant.retainedMessages());
        values.put("retained_bytes", tenant.retainedBytes());
        values.put("queued_bytes", tenant.queuedBytes());
        values.put("max_retained_bytes", tenant.quota().maxRetainedBytes());
        values.put("max_queued_bytes", tenant.quota().maxQueuedBytes());
        return values;
    }

    /** Gauges that are labelled with the tenant, in the form that {@link Prometheus#meter} reads. */
    public static JsonArray meters(List<TenantView> tenants) {
        JsonArray meters = new JsonArray();
        for (TenantView tenant : largest(tenants, MAX_LABELS)) {
            new LabelledMeters("tenant", Map.of("tenant", tenant.name()), meters).gauges(values(tenant));
        }
        return meters;
    }
}
