package org.rmqtt.auth.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.mariadb.jdbc.Configuration;
import org.postgresql.PGProperty;
import org.rmqtt.api.config.Finding;

/** Checks the options of a JDBC URL, which the drivers read only when they connect. No message quotes a value. */
final class UrlOptions {
    /** PostgreSQL's driver fails on an unknown value of these options, and ignores one of the others. */
    private static final Set<PGProperty> STRICT_CHOICES = Set.of(
            PGProperty.SSL_MODE,
            PGProperty.GSS_ENC_MODE,
            PGProperty.CHANNEL_BINDING,
            PGProperty.TARGET_SERVER_TYPE,
            PGProperty.STRING_TYPE,
            PGProperty.AUTOSAVE);

    private static final Set<String> FILES =
            Set.of("sslrootcert", "sslcert", "sslkey", "serverSslCert", "keyStore", "trustStore");

    private UrlOptions() {}

    /** Takes a URL of PostgreSQL or MariaDB. */
    static List<Finding> check(String url) {
        List<String> problems = new ArrayList<>();
        boolean isPostgres = url.startsWith("jdbc:postgresql:");
        String query = url.contains("?") ? url.substring(url.indexOf('?') + 1) : "";
        for (String option : query.split("&", -1)) {
            String[] parts = option.split("=", 2);
            String name = parts[0];
            try {
                String written = parts.length < 2 ? "" : parts[1];
                String value = isPostgres ? URLDecoder.decode(written, UTF_8) : written;
                if (FILES.contains(name) && isFileName(value) && !Files.isReadable(Path.of(value))) {
                    problems.add("the file of the option " + name + " cannot be read");
                } else if (isPostgres ? !isValidForPostgres(name, value) : !isValidForMariaDb(option)) {
                    problems.add("the value of the option " + name + " is not valid");
                }
            } catch (IllegalArgumentException e) {
                problems.add("an option has an invalid character; write % as %25");
            }
        }
        return problems.stream()
                .map(problem -> Finding.invalid("url", "url: " + problem))
                .toList();
    }

    /** MariaDB's driver also accepts a certificate in PEM, a URL, a resource and the name of a variable. */
    private static boolean isFileName(String value) {
        return !value.isEmpty() && !value.matches("(?s)-----BEGIN.*|\\w{2,}:.*") && System.getenv(value) == null;
    }

    private static boolean isValidForPostgres(String name, String value) {
        PGProperty property = PGProperty.forName(name);
        if (property == null) {
            return true;
        } else if (STRICT_CHOICES.contains(property)) {
            return Arrays.stream(property.getChoices()).anyMatch(value::equalsIgnoreCase);
        }
        // loginTimeout also accepts a fraction
        boolean isInteger = property != PGProperty.LOGIN_TIMEOUT
                && property.getChoices() == null
                && isInteger(String.valueOf(property.getDefaultValue()));
        return !isInteger || isInteger(value);
    }

    private static boolean isInteger(String text) {
        return text.matches("[-+]?\\d{1,10}");
    }

    private static boolean isValidForMariaDb(String option) {
        try {
            Configuration.parse("jdbc:mariadb://localhost/?" + option);
            return true;
        } catch (SQLException e) {
            return false;
        }
    }
}
