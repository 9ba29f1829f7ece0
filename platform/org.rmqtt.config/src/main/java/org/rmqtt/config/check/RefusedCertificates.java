package org.rmqtt.config.check;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.load.Problem;

/** Finds the listeners whose clients have certificates, and are refused because the password file does not know them. */
final class RefusedCertificates {
    private static final String KEY = "allow_certificates";
    private static final String LISTENER = Catalog.LISTENER_PID + "~";

    private RefusedCertificates() {}

    /**
     * An explicit {@code allow_certificates = false} says that the refusal is intended. The findings are notes, because this check is new in
     * this release, and a warning would change the exit code.
     *
     * @param properties by PID
     * @param declares whether a plug-in has a key
     */
    static List<Problem> find(
            Map<String, Map<String, Object>> properties, Set<String> started, BiPredicate<String, String> declares) {
        List<String> authenticators = started.stream()
                .filter(plugin -> plugin.startsWith("rmqtt-auth-"))
                .toList();
        if (authenticators.size() != 1 || !declares.test(authenticators.get(0), KEY)) {
            return List.of();
        }
        String plugin = authenticators.get(0);
        Map<String, Object> settings = properties.getOrDefault(KeyCatalog.pid(plugin), Map.of());
        if (settings.containsKey(KEY)) {
            return List.of();
        }
        return properties.entrySet().stream()
                .filter(each -> each.getKey().startsWith(LISTENER) && needsAuthenticator(each.getValue()))
                .map(each -> each.getKey().substring(LISTENER.length()))
                .filter(listener -> !hasTable(settings, listener))
                .map(listener -> new Problem(
                        Problem.Severity.INFO,
                        "listener " + listener + " takes user names from client certificates, but " + plugin
                                + " refuses clients without a password. Set " + KEY + " = true in " + plugin
                                + ".toml, or false to require both"))
                .toList();
    }

    private static boolean needsAuthenticator(Map<String, Object> listener) {
        return isTrue(listener, "cross_certificate")
                && (isTrue(listener, "cert_cn_as_username")
                        || isTrue(listener, "cert_subject_dn_as_username")
                        || isTrue(listener, "cert_spiffe_as_username"))
                && !isTrue(listener, "allow_anonymous")
                && !"false".equals(String.valueOf(listener.get("enable")));
    }

    private static boolean isTrue(Map<String, Object> values, String key) {
        return "true".equals(String.valueOf(values.get(key)));
    }

    private static boolean hasTable(Map<String, Object> settings, String listener) {
        return settings.entrySet().stream()
                .filter(each -> each.getKey().matches("listeners\\.\\d+\\.names"))
                .flatMap(each ->
                        each.getValue() instanceof Object[] names ? Stream.of(names) : Stream.of(each.getValue()))
                .anyMatch(listener::equals);
    }
}
