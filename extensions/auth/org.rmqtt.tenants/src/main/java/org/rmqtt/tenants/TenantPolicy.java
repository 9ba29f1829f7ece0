package org.rmqtt.tenants;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.rmqtt.api.config.InvalidSettingException;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.api.tenant.TenantQuota;

/** What one version of the settings decides about clients. Immutable. */
final class TenantPolicy {
    static final String PID = "org.rmqtt.tenants";
    static final String NO_SOURCE = "no source of tenants is configured; set attribute, certificate_field,"
            + " username_separator or the listeners of a tenant";

    private static final String LIMITS = "client_limits";

    private final String attribute;
    private final String certificateField;
    private final String separator;
    private final boolean allowsWithoutTenant;
    private final TenantQuota defaultQuota;
    private final ClientLimits defaultLimits;
    private final Map<String, TenantDecision.Member> listed = new HashMap<>();
    private final Map<String, String> byListener = new HashMap<>();

    /** Throws an {@link InvalidSettingException} that names the invalid key. */
    TenantPolicy(Table settings) {
        attribute = settings.text("attribute");
        certificateField = settings.text("certificate_field");
        separator = settings.text("username_separator");
        allowsWithoutTenant = settings.flag("allow_without_tenant");
        defaultQuota = quota(key -> settings);
        defaultLimits = limits(settings);
        settings.tables("tenants").forEach(tenant -> add(tenant, settings));
    }

    /** The policy of a running plug-in; an {@link IllegalArgumentException} says why there is none. */
    static TenantPolicy of(Map<String, Object> properties) {
        TenantPolicy policy = new TenantPolicy(
                KeySchema.of(TenantsConfig.class).read(properties).usable());
        if (policy.lacksSource()) {
            throw new IllegalArgumentException(NO_SOURCE);
        }
        return policy;
    }

    /** Whether settings, valid or not, have a key that assigns tenants. */
    static boolean namesSource(Map<String, Object> properties) {
        return properties.entrySet().stream()
                .filter(entry -> !List.of("", "none").contains(entry.getValue().toString()))
                .anyMatch(
                        entry -> entry.getKey().matches("attribute|certificate_field|username_separator|tenants\\..+"));
    }

    private void add(Table entry, Table defaults) {
        Tenant tenant = entry.read("name", Tenant::new);
        TenantQuota quota = quota(key -> entry.has(key) ? entry : defaults);
        if (listed.put(
                        tenant.name(),
                        new TenantDecision.Member(tenant, quota, limits(entry).orElse(defaultLimits)))
                != null) {
            throw entry.invalid("name", "this tenant is listed twice");
        }
        for (String listener : entry.texts("listeners")) {
            if (!listener.matches("(?:tcp|tls|ws|wss|quic)\\..+")) {
                throw entry.invalid("listeners", "expected a listener's kind and name, such as tcp.external");
            }
            if (byListener.put(listener, tenant.name()) != null) {
                throw entry.invalid("listeners", listener + " is listed twice");
            }
        }
    }

    private static TenantQuota quota(Function<String, Table> tableOf) {
        ToIntFunction<String> number = key -> tableOf.apply(key).number(key);
        ToLongFunction<String> size = key -> tableOf.apply(key).size(key);
        return new TenantQuota(
                number.applyAsInt("max_sessions"),
                number.applyAsInt("max_retained_messages"),
                number.applyAsInt("max_publishes_per_second"),
                size.applyAsLong("max_retained_bytes"),
                size.applyAsLong("max_queued_bytes"));
    }

    private static ClientLimits limits(Table table) {
        return table.below(LIMITS).keySet().stream()
                .map(key -> table.read(LIMITS + "." + key, value -> ClientLimits.parse(Map.of(key, value))))
                .reduce(ClientLimits.NONE, ClientLimits::orElse);
    }

    /** Whether clients need a tenant, but nothing assigns one. */
    boolean lacksSource() {
        return !hasSource() && !allowsWithoutTenant;
    }

    boolean hasSource() {
        return !byListener.isEmpty() || !attribute.isEmpty() || usesCertificates() || !separator.isEmpty();
    }

    private boolean usesCertificates() {
        return !certificateField.equals("none");
    }

    /** All sources that name a tenant must agree, so that no source can override another one. */
    TenantDecision resolve(ClientInfo client) {
        Set<String> names = new HashSet<>();
        String ofListener = byListener.get(client.connection().listener());
        if (ofListener != null) {
            names.add(ofListener);
        }
        if (!attribute.isEmpty()) {
            names.addAll(client.grant().values(attribute));
        }
        if (usesCertificates() && client.connection().certificate() != null) {
            names.addAll(Subjects.values(client.connection().certificate().subjectDn(), certificateField));
        }
        String ofUser = suffixOf(client.username());
        if (ofUser != null && client.verifiedUsername() != null) {
            names.add(ofUser);
        } else if (ofUser != null && !names.contains(ofUser)) {
            return refusal("the user name names a tenant, but is not authenticated");
        }
        if (names.isEmpty()) {
            return client.superuser() || allowsWithoutTenant
                    ? TenantDecision.NONE
                    : refusal("the client has no tenant");
        }
        return names.size() == 1 ? member(names.iterator().next()) : refusal("the client has more than one tenant");
    }

    private String suffixOf(String username) {
        int start = username == null || separator.isEmpty() ? -1 : username.lastIndexOf(separator);
        return start < 0 ? null : username.substring(start + separator.length());
    }

    private TenantDecision member(String name) {
        if (!Tenant.isValidName(name)) {
            return refusal("the name of the client's tenant is invalid");
        }
        TenantDecision.Member member = listed.get(name);
        return member == null ? new TenantDecision.Member(new Tenant(name), defaultQuota, defaultLimits) : member;
    }

    TenantQuota quotaOf(Tenant tenant) {
        TenantDecision.Member member = listed.get(tenant.name());
        return member == null ? defaultQuota : member.quota();
    }

    private static TenantDecision refusal(String why) {
        return new TenantDecision.Refuse(ReasonCode.NOT_AUTHORIZED, why);
    }
}
