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
 * @param networks the client is in one of them
 * @param protocol 3, 4 or 5
 * @param superuser whether the rule makes the user a superuser
 * @param attributes for each of these attributes, the client has one of the values
 */
public record Who(
        Names user,
        PasswordDigest password,
        Names clientId,
        List<Network> networks,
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
        Names user = names(table, "user");
        String password = text(table, "password");
        if (password != null && password.contains("${ENV:")) {
            throw new IllegalArgumentException("${ENV:NAME} is not expanded in a rule, so the password is guessable");
        }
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
                names(table, "clientid"),
                table.contains("ipaddr") ? networks(table.get("ipaddr")) : null,
                (Integer) protocol,
                Boolean.TRUE.equals(superuser),
                table.contains("attr") ? attributes(table.get("attr"), "") : Map.of());
    }

    private static Names names(UnmodifiableConfig table, String key) {
        return table.contains(key) ? Names.parse(key, table.get(key)) : null;
    }

    private static List<Network> networks(Object value) {
        List<?> items = value instanceof List<?> list ? list : List.of(value);
        if (items.isEmpty() || !items.stream().allMatch(String.class::isInstance)) {
            throw new IllegalArgumentException("ipaddr must be a quoted address or network, or a list of them");
        }
        return items.stream().map(item -> Network.parse((String) item)).toList();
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

    /**
     * Whether a rule applies to a client. An allow rule needs a verified user name, unless it checks the password itself. A deny rule
     * also applies to a claimed one.
     */
    public boolean matches(ClientInfo client, boolean allows) {
        return (!allows || user == null || password != null || client.verifiedUsername() != null)
                && matchesClaim(client, allows);
    }

    /** As {@link #matches}, whether or not the user name is verified. */
    public boolean matchesClaim(ClientInfo client, boolean allows) {
        return (user == null || user.matches(client.username()))
                && (clientId == null || clientId.matches(client.clientId()))
                && (protocol == null || protocol == client.version().level())
                && (networks == null || hasAddress(client, allows))
                && (password == null || password.isSame(client.password()))
                && (attributes.isEmpty() || hasAttributes(client.grant()));
    }

    /** The loopback address of a proxy or browser grants nothing to the client behind it. */
    private boolean hasAddress(ClientInfo client, boolean allows) {
        if (allows
                && client.address().isLoopbackAddress()
                && !client.connection().isLocal()) {
            return false;
        }
        for (int i = 0; i < networks.size(); i++) {
            if (networks.get(i).contains(client.address())) {
                return true;
            }
        }
        return false;
    }

    private boolean hasAttributes(Grant grant) {
        return attributes.entrySet().stream()
                .noneMatch(wanted -> Collections.disjoint(wanted.getValue(), grant.values(wanted.getKey())));
    }
}
