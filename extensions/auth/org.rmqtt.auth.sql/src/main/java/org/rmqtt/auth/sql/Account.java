package org.rmqtt.auth.sql;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.support.Grants;
import org.rmqtt.support.hash.HashKind;

/**
 * What the database says of one user.
 *
 * @param row the result of {@code auth_query}
 * @param rules the result of {@code acl_query}
 * @param verifiesName whether the row belongs to the user name, and was not only found by something else, such as the client id
 */
record Account(Map<String, String> row, List<Map<String, String>> rules, boolean verifiesName) {
    static final String USERNAME = "username";

    private static final String HASH = "password_hash";
    private static final String SUPERUSER = "is_superuser";
    private static final Set<String> TRUE = Set.of("true", "1");

    /** A database may compare names without regard to case or trailing spaces, which rules do not. */
    boolean isNamed(String username) {
        return row.getOrDefault(USERNAME, username).equals(username);
    }

    /** Takes as long as the hash says; an {@link IllegalArgumentException} says why the hash cannot be used. */
    boolean hasPassword(byte[] password) {
        String hash = row.getOrDefault(HASH, "").strip();
        return HashKind.of(hash).isOf(hash, password);
    }

    boolean hasHashOf(Account other) {
        return row.getOrDefault(HASH, "").equals(other.row.getOrDefault(HASH, ""));
    }

    /** An {@link IllegalArgumentException} says which rule is wrong. */
    AuthDecision.Allow allow(ClientInfo client, boolean disconnect, long deadlineMillis) {
        AuthDecision.Allow allow = new AuthDecision.Allow(
                TRUE.contains(row.getOrDefault(SUPERUSER, "")), grantOf(row).withDeadline(deadlineMillis));
        return Grants.withAcl(
                verifiesName || !client.claimsName() ? allow : allow.withUnverifiedUsername(),
                rules.stream().map(Account::entry).toList(),
                client,
                disconnect);
    }

    /** The attributes in a result of {@code auth_query}. */
    static Grant grantOf(Map<String, String> row) {
        Map<String, String> attributes = new HashMap<>(row);
        attributes.remove(HASH);
        return new Grant(attributes, Grant.NEVER, List.of());
    }

    /** A row as an entry of RMQTT's {@code acl} list. A value that cannot be converted stays, and is reported there. */
    private static Map<String, Object> entry(Map<String, String> row) {
        Map<String, Object> entry = new HashMap<>(row);
        String qos = row.getOrDefault("qos", "");
        if (qos.matches("\\d(, ?\\d)*")) {
            entry.put(
                    "qos", Arrays.stream(qos.split(", ?")).map(Integer::valueOf).toList());
        }
        String retain = row.getOrDefault("retain", "");
        if (retain.matches("true|false|[01]")) {
            entry.put("retain", TRUE.contains(retain));
        }
        return entry;
    }

    /** What it takes in memory, about. */
    long bytes() {
        return Stream.concat(Stream.of(row), rules.stream())
                .flatMap(each -> each.values().stream())
                .mapToLong(value -> 100 + 2L * value.length())
                .sum();
    }
}
