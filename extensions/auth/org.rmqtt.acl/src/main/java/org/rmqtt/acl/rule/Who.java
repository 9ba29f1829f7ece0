package org.rmqtt.acl.rule;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.electronwill.nightconfig.core.UnmodifiableConfig;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.Network;
import org.rmqtt.api.security.PasswordDigest;

/**
 * Whom a rule is about: all that is not null must be so.
 *
 * @param user the user name
 * @param password the password
 * @param clientId the Client Identifier
 * @param network where the client is
 * @param protocol 3, 4 or 5
 * @param superuser whether who is let in by the rule may do everything
 * @param attributes for each of these attributes, the client has one of the values
 */
public record Who(
        String user,
        PasswordDigest password,
        String clientId,
        Network network,
        Integer protocol,
        boolean superuser,
        Map<String, List<String>> attributes) {
    /** {@code "all"}. */
    public static final Who ALL = new Who(null, null, null, null, null, false, Map.of());

    private static final List<String> KEYS =
            List.of("user", "password", "superuser", "clientid", "ipaddr", "protocol", "attr");

    /** Reads a table; a rule that denies hits a user whatever its password is. */
    static Who of(UnmodifiableConfig table, boolean allows) {
        for (UnmodifiableConfig.Entry entry : table.entrySet()) {
            if (!KEYS.contains(entry.getKey())) {
                throw new IllegalArgumentException(
                        "unknown key " + entry.getKey() + "; expected one of " + String.join(", ", KEYS));
            }
        }
        if (table.isEmpty()) {
            throw new IllegalArgumentException("the client selector is empty; use \"all\" to match every client");
        }
        String user = text(table, "user");
        String password = text(table, "password");
        String address = text(table, "ipaddr");
        Object protocol = table.get("protocol");
        Object superuser = table.get("superuser");
        if (protocol != null && !List.of(3, 4, 5).contains(protocol)) {
            throw new IllegalArgumentException("protocol must be the number 3, 4 or 5");
        }
        if (superuser != null && !(superuser instanceof Boolean)) {
            throw new IllegalArgumentException("superuser must be true or false");
        }
        if (user == null && (password != null || superuser != null)) {
            throw new IllegalArgumentException("password and superuser require user");
        }
        return new Who(
                user,
                allows && password != null ? PasswordDigest.of(password.getBytes(UTF_8)) : null,
                text(table, "clientid"),
                address == null ? null : Network.parse(address),
                (Integer) protocol,
                Boolean.TRUE.equals(superuser),
                table.contains("attr") ? attributes(table.get("attr"), "") : Map.of());
    }

    private static Map<String, List<String>> attributes(Object value, String path) {
        if (value instanceof UnmodifiableConfig table && !table.isEmpty()) {
            Map<String, List<String>> all = new HashMap<>();
            for (UnmodifiableConfig.Entry entry : table.entrySet()) {
                all.putAll(attributes(entry.getValue(), path.isEmpty() ? entry.getKey() : path + "." + entry.getKey()));
            }
            return Map.copyOf(all);
        }
        List<?> values = value instanceof List<?> list ? list : List.of(value);
        if (path.isEmpty()
                || values.isEmpty()
                || !values.stream()
                        .allMatch(
                                each -> each instanceof String || each instanceof Number || each instanceof Boolean)) {
            throw new IllegalArgumentException(
                    "attr must name attributes and their values, as in attr.roles = \"admin\"");
        }
        return Map.of(path, values.stream().map(Object::toString).toList());
    }

    private static String text(UnmodifiableConfig table, String key) {
        Object value = table.get(key);
        if (value != null && !(value instanceof String)) {
            throw new IllegalArgumentException(key + " must be a quoted string");
        }
        return (String) value;
    }

    /** Whether a client is meant. */
    public boolean is(ClientInfo client) {
        return (user == null || user.equals(client.username()))
                && (clientId == null || clientId.equals(client.clientId()))
                && (protocol == null || protocol == client.version().level())
                && (network == null || network.contains(client.address()))
                && (password == null || password.isSame(client.password()))
                && (attributes.isEmpty() || hasAttributes(client.grant()));
    }

    private boolean hasAttributes(Grant grant) {
        return attributes.entrySet().stream()
                .noneMatch(wanted -> Collections.disjoint(wanted.getValue(), grant.values(wanted.getKey())));
    }
}
