package org.rmqtt.http.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Tells whether a rollback would open the API. It also runs without the framework, where there is no JSON library. */
final class ApiRollbackCheck implements SettingsCheck {
    private static final String REMEDY =
            " would serve the HTTP API without authentication, also through a proxy on this machine;"
                    + " set http_bearer_token before a rollback";

    @Override
    public List<String> checkRollback(Table settings, Path dataDir) {
        try {
            if (requiresToken(settings.text("http_bearer_token"), read(dataDir.resolve("http-api-tokens")))) {
                return List.of();
            }
            String accounts = read(dataDir.resolve("http-api-accounts"));
            if (has(accounts, "hash", "\"[^\"]")) {
                return List.of("only accounts protect the API, and a release without accounts" + REMEDY);
            }
            return has(accounts, "locked", "true")
                    ? List.of("no account is left, and any earlier release" + REMEDY)
                    : List.of();
        } catch (IOException e) {
            return List.of(
                    "cannot tell whether a rollback opens the HTTP API; run the check as the broker's user: " + e);
        }
    }

    /** As in {@code Tokens}, a token that was set through the API replaces the configured one until that changes. */
    private static boolean requiresToken(String configured, String tokens) {
        return has(tokens, "replaced", quotedHash(configured))
                ? !has(tokens, "main", quotedHash(""))
                : !configured.isEmpty();
    }

    /** A name in the file cannot look like a field, because its quotes are escaped. */
    private static boolean has(String json, String field, String valuePattern) {
        return Pattern.compile("[{,]\\s*\"" + field + "\"\\s*:\\s*" + valuePattern)
                .matcher(json)
                .find();
    }

    private static String read(Path file) throws IOException {
        try {
            return Files.readString(file);
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    private static String quotedHash(String secret) {
        try {
            return '"'
                    + HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(secret.getBytes(UTF_8)))
                    + '"';
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
