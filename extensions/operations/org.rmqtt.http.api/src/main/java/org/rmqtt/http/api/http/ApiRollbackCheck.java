package org.rmqtt.http.api.http;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Finds an API that only the generated token protects. The previous release does not know that token. */
final class ApiRollbackCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        return List.of();
    }

    @Override
    public List<String> checkRollback(Table settings, Path dataDir) {
        return settings.flag("http_allow_anonymous") || settings.has(Tokens.MAIN) || hasAccount(dataDir)
                ? List.of()
                : List.of("without http_bearer_token or an account, the previous release makes every local user an"
                        + " administrator of the HTTP API; set up one of them");
    }

    /** A removed account stays in the file, with an empty hash. */
    private static boolean hasAccount(Path dataDir) {
        Path file = dataDir.resolve("http-api-accounts");
        try {
            return Files.exists(file)
                    && Stream.of(Json.GSON.fromJson(Files.readString(file), JsonObject[].class))
                            .anyMatch(account ->
                                    !account.get("hash").getAsString().isEmpty());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
