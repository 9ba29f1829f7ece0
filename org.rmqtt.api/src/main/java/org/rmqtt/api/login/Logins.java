package org.rmqtt.api.login;

import java.util.Optional;
import java.util.function.UnaryOperator;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Identifies operators for other servlets of the HTTP server; a service of {@code rmqtt-http-api}. The servlet has to refuse cross-site
 * requests itself, with {@link org.rmqtt.api.http.RequestOrigin}. Thread-safe.
 */
@ProviderType
public interface Logins {
    /**
     * The operator whose bearer token or login cookie a request carries. Does not block.
     *
     * @param headers gives the value of a request header, or null
     */
    Optional<Operator> identify(UnaryOperator<String> headers);

    /**
     * Checks the password of a local account, without creating a login. Blocks.
     *
     * @param address the client's IP address, for the rate limit
     * @throws LoginException if the name or password is wrong, or the rate limit is exceeded
     */
    Operator verify(String name, String password, String address, UnaryOperator<String> headers) throws LoginException;

    /** Ends the login of a request on all nodes, if it has one. Blocks. */
    void signOut(String address, UnaryOperator<String> headers);
}
