package org.rmqtt.http.api.http;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import org.rmqtt.api.http.RequestOrigin;

/** Who may ask: who has a token, or without one who is on this machine. */
public final class ApiGate {
    private static final String BEARER = "Bearer ";
    private static final Set<String> LOCAL_NAMES = Set.of("localhost", "127.0.0.1", "[::1]");

    private ApiGate() {}

    /**
     * Lets a request pass.
     *
     * @throws ApiException with status 401 or 403 if it may not
     */
    public static Caller check(HttpServletRequest request, Tokens tokens) throws IOException {
        if (!RequestOrigin.isSafe(request.getMethod()) && RequestOrigin.isForeign(request::getHeader)) {
            throw new ApiException(403, "Cross-origin request refused: pages from other origins may not make changes");
        }
        if (tokens.areRequired()) {
            return Optional.ofNullable(request.getHeader("Authorization"))
                    .filter(header -> header.startsWith(BEARER))
                    .flatMap(header ->
                            tokens.caller(header.substring(BEARER.length()).strip()))
                    .orElseThrow(
                            () -> new ApiException(
                                    401,
                                    "authentication required: the header Authorization: Bearer <token> is missing, or the token is invalid or expired"));
        }
        if (!InetAddress.getByName(request.getLocalAddr()).isLoopbackAddress()) {
            throw new ApiException(
                    403, "http_bearer_token is not set, so the API accepts requests on a loopback address only");
        }
        // a page of somebody else whose name leads to this address must not steer the broker
        String host = String.valueOf(request.getHeader("Host")).replaceAll(":\\d+$", "");
        if (!LOCAL_NAMES.contains(host)) {
            throw new ApiException(
                    403,
                    "the Host header names " + Audit.printable(host)
                            + "; without http_bearer_token only localhost is allowed");
        }
        return new Caller("", Scope.ADMINISTER);
    }
}
