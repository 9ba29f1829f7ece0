package org.rmqtt.http.api.http;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.rmqtt.api.http.RequestOrigin;

/** Authenticates requests by their token or login. While there is neither a token nor an account, it admits local requests only. */
public final class ApiGate {
    private static final String BEARER = "Bearer ";
    private static final Set<String> LOCAL_NAMES = Set.of("localhost", "127.0.0.1", "[::1]");

    /** The endpoints that show why a node has not joined, and nothing of its cluster's clients or configuration. */
    private static final Pattern DIAGNOSTICS = Pattern.compile(
            "check_health.*|get_(apis|brokers?|nodes?|cluster|alarms|(node_)?(prometheus|metrics|stats).*)");

    private final Tokens tokens;
    private final BooleanSupplier hasAccounts;
    private final Function<UnaryOperator<String>, Optional<Caller>> logins;
    private final Runnable refresh;
    private final BooleanSupplier hasJoined;

    /**
     * @param logins finds the person who is signed in, given the headers of a request
     * @param refresh applies the accounts and tokens that the node has received of the Raft log
     * @param hasJoined tells whether the node has ever had its cluster's accounts and tokens, and applies them if it can
     */
    public ApiGate(
            Tokens tokens,
            BooleanSupplier hasAccounts,
            Function<UnaryOperator<String>, Optional<Caller>> logins,
            Runnable refresh,
            BooleanSupplier hasJoined) {
        this.hasJoined = hasJoined;
        this.refresh = refresh;
        this.tokens = tokens;
        this.hasAccounts = hasAccounts;
        this.logins = logins;
    }

    /** It does not depend on an identity provider, whose plug-in may stop. */
    public boolean requiresAuthentication() {
        return tokens.areRequired() || hasAccounts.getAsBoolean();
    }

    /** Throws an {@link ApiException} with status 403 for a change that a page of another origin has requested. */
    public static void refuseCrossOrigin(HttpServletRequest request) {
        if (!RequestOrigin.isSafe(request.getMethod()) && RequestOrigin.isForeign(request::getHeader)) {
            throw new ApiException(403, "Cross-origin request refused: pages from other origins may not make changes");
        }
    }

    /** As {@link #check(HttpServletRequest)}, but also throws with status 503 if the node cannot know yet whether the caller may use the endpoint. */
    Caller check(HttpServletRequest request, Supplier<Endpoint> endpoint) throws IOException {
        boolean isKnown = hasJoined.getAsBoolean();
        Caller caller = check(request);
        if (!isKnown && !DIAGNOSTICS.matcher(endpoint.get().name()).matches()) {
            throw new ApiException(
                    503,
                    "this node has not joined its cluster yet, and so lacks the cluster's accounts and tokens;"
                            + " its log and GET /api/v1/cluster say why");
        }
        return caller;
    }

    /**
     * Lets a request pass.
     *
     * @throws ApiException with status 401 or 403 if it may not
     */
    public Caller check(HttpServletRequest request) throws IOException {
        refuseCrossOrigin(request);
        if (requiresAuthentication()) {
            return authenticate(request::getHeader);
        }
        if (!InetAddress.getByName(request.getLocalAddr()).isLoopbackAddress()) {
            throw new ApiException(
                    403, "http_bearer_token is not set, so the API accepts requests on a loopback address only");
        }
        if (RequestOrigin.isForwarded(request::getHeader)) {
            throw new ApiException(
                    403,
                    "the request has passed a proxy; without an account or http_bearer_token only local requests are allowed");
        }
        // a page of somebody else whose name leads to this address must not steer the broker
        String host = String.valueOf(request.getHeader("Host")).replaceAll(":\\d+$", "");
        if (!LOCAL_NAMES.contains(host)) {
            throw new ApiException(
                    403,
                    "the Host header names " + Audit.printable(host)
                            + "; without http_bearer_token only localhost is allowed");
        }
        return new Caller("", Scope.ADMINISTER, Caller.Kind.ANONYMOUS);
    }

    private Caller authenticate(UnaryOperator<String> headers) {
        String header = headers.apply("Authorization");
        Optional<Caller> caller = header != null && header.startsWith(BEARER)
                ? tokens.caller(header.substring(BEARER.length()).strip())
                : logins.apply(headers);
        return caller.orElseThrow(
                () -> new ApiException(
                        401,
                        "authentication required: the header Authorization: Bearer <token> is missing, or the token is invalid or expired"));
    }

    /** Adds the {@link Caller#recheck}. It copies the headers, because the server reuses a request that has timed out. */
    Caller withRecheck(Caller caller, Scope needed, UnaryOperator<String> headers) {
        Map<String, String> credentials = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        List.of("Authorization", "Cookie").forEach(name -> credentials.put(name, headers.apply(name)));
        return new Caller(caller.name(), caller.scope(), caller.kind(), () -> {
            refresh.run();
            if (requiresAuthentication()) {
                authenticate(credentials::get).require(needed);
            }
        });
    }
}
