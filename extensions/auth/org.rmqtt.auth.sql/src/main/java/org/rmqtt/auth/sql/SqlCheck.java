package org.rmqtt.auth.sql;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/**
 * Checks the settings of {@code rmqtt-auth-sql} without loading a driver, which would register itself with the JVM. No message quotes
 * the URL, which may have a password.
 */
final class SqlCheck implements SettingsCheck {
    /** PostgreSQL's driver needs a slash after the hosts; without hosts it connects to localhost. */
    private static final Pattern URL = Pattern.compile("(?s)jdbc:(?:postgresql://(?<postgresql>[^/?@]*)/[^/?]*"
            + "|postgresql:(?://|/|[^/?]*)|mariadb:(?:[\\w-]+:)?//(?<mariadb>[^/?@]*)(?:/[^?]*)?)(?:\\?.*)?");

    private static final Pattern HOST = Pattern.compile("address=.*|(?:\\[[^]]+]|[^:]*)(?::(?<port>\\d{1,5}))?");
    private static final int MAX_PORT = 65_535;

    @Override
    public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        return UrlOptions.check(settings.text("url"));
    }

    @Override
    public List<Finding> check(Table settings) {
        List<Finding> found = new ArrayList<>();
        if (!isValid(settings.text("url"))) {
            found.add(Finding.invalid(
                    "url", "url must be jdbc:postgresql://host:port/database or jdbc:mariadb://host:port/database"));
        }
        if (settings.text("auth_query").isBlank()) {
            found.add(Finding.invalid("auth_query", "auth_query is missing"));
        }
        for (String key : List.of("auth_query", "acl_query")) {
            try {
                Query.parse(key, settings.text(key));
            } catch (IllegalArgumentException e) {
                found.add(Finding.invalid(key, String.valueOf(e.getMessage())));
            }
        }
        return found;
    }

    private static boolean isValid(String url) {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            return false;
        }
        String hosts = parts.group("postgresql") != null ? parts.group("postgresql") : parts.group("mariadb");
        return hosts == null || Pattern.compile(",").splitAsStream(hosts).allMatch(SqlCheck::isHost);
    }

    private static boolean isHost(String host) {
        Matcher parts = HOST.matcher(host);
        if (!parts.matches()) {
            return false;
        }
        int port = parts.group("port") == null ? 1 : Integer.parseInt(parts.group("port"));
        return port >= 1 && port <= MAX_PORT;
    }
}
