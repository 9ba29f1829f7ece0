package org.rmqtt.tenants;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.api.tenant.TenantQuota;

/** What one version of the settings decides about clients. Immutable. */
final class TenantPolicy {
    static final String PID = "org.rmqtt.tenants";

    private static final Settings SETTINGS = new Settings(PID);
    private static final Pattern ENTRY_KEY = Pattern.compile("(tenants\\.\\d+)\\.(.+)");
    private static final String LIMITS = "client_limits.";

    private final TenantsConfig config;
    private final TenantQuota defaultQuota;
    private final ClientLimits defaultLimits;
    private final Map<String, TenantDecision.Member> listed = new HashMap<>();
    private final Map<String, String> byListener = new HashMap<>();

    /** Reads the settings; an {@link IllegalArgumentException} says which one is invalid. */
    TenantPolicy(Map<String, Object> properties) {
        config = SETTINGS.as(TenantsConfig.class, properties);
        defaultQuota = quota(config);
        defaultLimits = limits("", properties);
        entries(properties).forEach((path, entry) -> add(path, entry, properties));
        if (!hasSource() && !config.allow__without__tenant()) {
            throw new IllegalArgumentException("no source of tenants is configured; set attribute, certificate_field,"
                    + " username_separator or the listeners of a tenant");
        }
    }

    /** Whether settings, valid or not, have a key that assigns tenants. */
    static boolean namesSource(Map<String, Object> properties) {
        return properties.entrySet().stream()
                .filter(entry -> !List.of("", "none").contains(entry.getValue().toString()))
                .anyMatch(
                        entry -> entry.getKey().matches("attribute|certificate_field|username_separator|tenants\\..+"));
    }

    private static Map<String, Map<String, Object>> entries(Map<String, Object> properties) {
        Map<String, Map<String, Object>> entries = new TreeMap<>();
        properties.forEach((key, value) -> {
            Matcher parts = ENTRY_KEY.matcher(key);
            if (parts.matches()) {
                entries.computeIfAbsent(parts.group(1), any -> new HashMap<>()).put(parts.group(2), value);
            }
        });
        return entries;
    }

    private void add(String path, Map<String, Object> entry, Map<String, Object> defaults) {
        String name = entry.getOrDefault("name", "").toString();
        Map<String, Object> merged = new HashMap<>(defaults);
        merged.putAll(entry);
        TenantDecision.Member member = new TenantDecision.Member(
                SETTINGS.read(path + ".name", name, () -> new Tenant(name)),
                quota(SETTINGS.as(TenantsConfig.class, merged)),
                limits(path + ".", entry).orElse(defaultLimits));
        if (listed.put(name, member) != null) {
            throw SETTINGS.bad(path + ".name", name, "this tenant is listed twice");
        }
        for (String listener : (String[]) new ValueType.Texts().convert(entry.getOrDefault("listeners", ""))) {
            if (!listener.matches("(?:tcp|tls|ws|wss|quic)\\..+")) {
                throw SETTINGS.bad(
                        path + ".listeners", listener, "expected a listener's kind and name, such as tcp.external");
            }
            if (byListener.put(listener, name) != null) {
                throw SETTINGS.bad(path + ".listeners", listener, "this listener is listed twice");
            }
        }
    }

    private static TenantQuota quota(TenantsConfig keys) {
        return new TenantQuota(
                keys.max__sessions(), keys.max__retained__messages(), keys.max__publishes__per__second());
    }

    private static ClientLimits limits(String path, Map<String, Object> keys) {
        return keys.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(LIMITS))
                .map(entry -> SETTINGS.read(
                        path + entry.getKey(),
                        entry.getValue(),
                        () -> ClientLimits.parse(Map.of(entry.getKey().substring(LIMITS.length()), entry.getValue()))))
                .reduce(ClientLimits.NONE, ClientLimits::orElse);
    }

    boolean hasSource() {
        return !byListener.isEmpty()
                || !config.attribute().isEmpty()
                || usesCertificates()
                || !config.username__separator().isEmpty();
    }

    private boolean usesCertificates() {
        return !config.certificate__field().equals("none");
    }

    /** All sources that name a tenant must agree, so that no source can override another one. */
    TenantDecision resolve(ClientInfo client, boolean isAuthenticated) {
        Set<String> names = new HashSet<>();
        String ofListener = byListener.get(client.connection().listener());
        if (ofListener != null) {
            names.add(ofListener);
        }
        if (!config.attribute().isEmpty()) {
            names.addAll(client.grant().values(config.attribute()));
        }
        if (usesCertificates() && client.connection().certificate() != null) {
            names.addAll(Subjects.values(client.connection().certificate().subjectDn(), config.certificate__field()));
        }
        String ofUser = suffixOf(client.username());
        if (ofUser != null && isVerified(client, isAuthenticated)) {
            names.add(ofUser);
        } else if (ofUser != null && !names.contains(ofUser)) {
            return refusal("the user name names a tenant, but is not authenticated");
        }
        if (names.isEmpty()) {
            return client.superuser() || config.allow__without__tenant()
                    ? TenantDecision.NONE
                    : refusal("the client has no tenant");
        }
        return names.size() == 1 ? member(names.iterator().next()) : refusal("the client has more than one tenant");
    }

    private String suffixOf(String username) {
        String separator = config.username__separator();
        int start = username == null || separator.isEmpty() ? -1 : username.lastIndexOf(separator);
        return start < 0 ? null : username.substring(start + separator.length());
    }

    /** A token vouches for its subject, not for whatever user name is sent with it. */
    private static boolean isVerified(ClientInfo client, boolean isAuthenticated) {
        String subject = client.grant().attributes().getOrDefault("sub", client.username());
        return !client.claimsName() || isAuthenticated && subject.equals(client.username());
    }

    private TenantDecision member(String name) {
        if (!Tenant.isValidName(name)) {
            return refusal("the name of the client's tenant is invalid");
        }
        TenantDecision.Member member = listed.get(name);
        return member == null ? new TenantDecision.Member(new Tenant(name), defaultQuota, defaultLimits) : member;
    }

    private static TenantDecision refusal(String why) {
        return new TenantDecision.Refuse(ReasonCode.NOT_AUTHORIZED, why);
    }
}
