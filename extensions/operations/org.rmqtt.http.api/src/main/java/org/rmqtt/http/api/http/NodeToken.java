package org.rmqtt.http.api.http;

import java.io.IOException;
import java.nio.file.Path;
import org.rmqtt.support.login.AdminToken;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's {@link AdminToken}, in memory, so that a request does not wait for the disk. Thread-safe. */
public final class NodeToken {
    /** Its holder. */
    public static final Caller CALLER = new Caller(AdminToken.FILE, Scope.ADMINISTER);

    private static final Logger LOG = LoggerFactory.getLogger(NodeToken.class);

    private final Path data;

    /** Nobody knows the initial token. It applies while the file cannot be written. */
    private volatile String hash = Tokens.hash(AdminToken.generate());

    private boolean isFailing;

    /** Blocks. */
    public NodeToken(Path data) {
        this.data = data;
        refresh();
    }

    /** Reads the file, or replaces it if it is missing or damaged; to be called periodically. Blocks. */
    public synchronized void refresh() {
        try {
            hash = Tokens.hash(AdminToken.readOrCreate(data));
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warn("Failed to read or create {}; retrying: {}", data.resolve(AdminToken.FILE), e.toString());
            }
            isFailing = true;
        }
    }

    boolean matches(String secret) {
        return Tokens.isSame(Tokens.hash(secret), hash);
    }

    /** A value that changes with the token, and does not reveal it. */
    public String derive(String purpose) {
        return Tokens.hash(purpose + " " + hash);
    }
}
