package org.rmqtt.auth.sql;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.support.Placeholder;
import org.rmqtt.api.security.support.Template;

/**
 * A query of the operator, with a bound parameter for each placeholder.
 *
 * @param key the setting that has it, for error messages
 */
record Query(String key, String sql, List<String> placeholders) {
    static final int MAX_ROWS = 1000;

    private static final int MAX_VALUE_CHARS = 65_535;

    /**
     * People quote placeholders, as they would a value. SQL has its own uses for {@code %}, so a short placeholder counts only as a whole
     * string that is no LIKE pattern, or after {@code =}.
     */
    private static final Pattern PLACEHOLDER = Pattern.compile("(?i)(?<pattern>like\\s*['\"]%[a-z]['\"])"
            + "|(?<quote>['\"])(?<quoted>\\$\\{[^}$%]*}|%[a-z])\\k<quote>"
            + "|\\$\\{[^}]*}?|(?<==\\s{0,16})%[a-z]\\b");

    static Query parse(String key, String text) {
        Template.Place place = key.equals("acl_query") ? Template.Place.ACCOUNT : Template.Place.LOGIN;
        List<String> placeholders = new ArrayList<>();
        Matcher found = PLACEHOLDER.matcher(text);
        try {
            String sql = found.replaceAll(match -> Matcher.quoteReplacement(
                    match.group("pattern") != null
                            ? match.group()
                            : Template.parse(Objects.requireNonNullElse(match.group("quoted"), match.group()), place)
                                    .fill(placeholder -> {
                                        placeholders.add(placeholder);
                                        return "?";
                                    })));
            return new Query(key, sql, List.copyOf(placeholders));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + ": " + e.getMessage(), e);
        }
    }

    boolean usesUsername() {
        return placeholders.stream().anyMatch(placeholder -> Placeholder.of(placeholder) == Placeholder.USERNAME);
    }

    /** A missing value is null, which is bound as NULL. */
    List<String> parameters(ClientInfo client) {
        return placeholders.stream()
                .map(placeholder -> Template.valueOf(placeholder, client))
                .toList();
    }

    /** The rows, with the names of their columns in lower case and without null values. */
    List<Map<String, String>> run(Connection connection, ClientInfo client, Duration timeout) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            List<String> parameters = parameters(client);
            for (int i = 0; i < parameters.size(); i++) {
                statement.setString(i + 1, parameters.get(i));
            }
            statement.setQueryTimeout((int) timeout.toSeconds());
            statement.setMaxRows(MAX_ROWS + 1);
            try (ResultSet result = statement.executeQuery()) {
                return rows(result);
            }
        }
    }

    private List<Map<String, String>> rows(ResultSet result) throws SQLException {
        List<Map<String, String>> rows = new ArrayList<>();
        ResultSetMetaData columns = result.getMetaData();
        while (result.next()) {
            Map<String, String> row = new HashMap<>();
            for (int i = 1; i <= columns.getColumnCount(); i++) {
                Object object = result.getObject(i);
                String value = object instanceof byte[] bytes
                        ? new String(bytes, StandardCharsets.UTF_8)
                        : Objects.toString(object, null);
                if (value != null && value.length() > MAX_VALUE_CHARS) {
                    throw new IllegalArgumentException(
                            key + " returned a value of more than " + MAX_VALUE_CHARS + " characters");
                } else if (value != null) {
                    row.put(columns.getColumnLabel(i).toLowerCase(Locale.ROOT), value);
                }
            }
            rows.add(row);
        }
        if (rows.size() > MAX_ROWS) {
            throw new IllegalArgumentException(key + " returned more than " + MAX_ROWS + " rows");
        }
        return rows;
    }
}
