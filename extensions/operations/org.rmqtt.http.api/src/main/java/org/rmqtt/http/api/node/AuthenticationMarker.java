package org.rmqtt.http.api.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the API closed if a node that required authentication starts without a token or an account, as after the loss of a file or of an
 * environment variable. An empty file exists while authentication is required. Thread-safe.
 */
public final class AuthenticationMarker {
    private static final Logger LOG = LoggerFactory.getLogger(AuthenticationMarker.class);

    private final Path file;
    private final BooleanSupplier hasCredentials;
    private volatile boolean areCredentialsLost;
    private volatile boolean exists;

    /** {@code hasCredentials} tells whether the node has a main token or an account. Blocks. */
    public AuthenticationMarker(Path data, BooleanSupplier hasCredentials) {
        this.file = data.resolve("http-api-protected");
        this.hasCredentials = hasCredentials;
        exists = !Files.notExists(file);
        areCredentialsLost = exists && !hasCredentials.getAsBoolean();
        if (areCredentialsLost) {
            LOG.warn(description());
        }
        update();
    }

    /** Whether the API must refuse all requests that need authentication. */
    public boolean areCredentialsLost() {
        return areCredentialsLost;
    }

    /** Follows the credentials; to be called after a change, and periodically. Blocks. */
    public void update() {
        boolean isProtected = hasCredentials.getAsBoolean();
        if (areCredentialsLost) {
            exists = !Files.notExists(file);
            areCredentialsLost = exists && !isProtected;
        }
        if (areCredentialsLost || exists == isProtected) {
            return;
        }
        try {
            if (isProtected) {
                Files.write(file, new byte[0]);
            } else {
                Files.deleteIfExists(file);
            }
            exists = isProtected;
        } catch (IOException e) {
            LOG.debug("Failed to update {}; retrying", file, e);
        }
    }

    /** The alarm about lost credentials. */
    public List<Condition> conditions() {
        return areCredentialsLost
                ? List.of(new Condition(AlarmKind.CONFIGURATION, "API credentials", description()))
                : List.of();
    }

    private String description() {
        return "The HTTP API is closed: it required authentication before this start, but now has neither"
                + " http_bearer_token nor an account. Set the token in rmqtt-http-api.toml, or delete " + file
                + " to accept local requests without authentication";
    }
}
