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

/** Authenticates requests by their token or login. It admits a local request without either only if the operator has allowed that. */
public final class ApiGate {
    private static final String BEARER = "Bearer ";
    private static final Set<String> LOCAL_NAMES = Set.of("localhost", "127.0.0.1", "[::1]");

    /** The endpoints that show why a node has not joined, and nothing of its cluster's clients or configuration. */
    private static final Pattern DIAGNOSTICS = Pattern.compile(
            "check_health.*|get_(apis|brokers?|nodes?|cluster|alarms|(node_)?(prometheus|metrics|stats).*)");

    private final NodeToken nodeToken;
    private final Tokens tokens;
    private final BooleanSupplier allowsAnonymous;
    private final Function<UnaryOperator<String>, Optional<Caller>> logins;
    private final Runnable refresh;
    private final BooleanSupplier hasJoined;

    /**
     * @param allowsAnonymous tells whether {@code http_allow_anonymous} is set and there is no account
     * @param logins finds the person who is signed in, given the headers of a request
     * @param refresh applies the accounts and tokens that the node has received of the Raft log
     * @param hasJoined tells whether the node has ever had its cluster's accounts and tokens, and applies them if it can
     */
    public ApiGate(
            NodeToken nodeToken,
            Tokens tokens,
            BooleanSupplier allowsAnonymous,
            Function<UnaryOperator<String>, Optional<Caller>> logins,
            Runnable refresh,
            BooleanSupplier hasJoined) {
        this.hasJoined = hasJoined;
        this.refresh = refresh;
        this.tokens = tokens;
        this.nodeToken = nodeToken;
        this.allowsAnonymous = allowsAnonymous;
        this.logins = logins;
    }

    /** Whether local requests need no credential. It does not depend on an identity provider, whose plug-in may stop. */
    public boolean admitsAnonymous() {
        return allowsAnonymous.getAsBoolean() && tokens.isEmpty();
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
        Optional<Caller> caller = identify(request::getHeader);
        if (caller.isPresent()) {
            return caller.get();
        } else if (!admitsAnonymous()) {
            throw unauthenticated();
        }
        Optional<String> reason = whyNotLocal(request);
        if (reason.isPresent()) {
            throw new ApiException(
                    401,
                    "authentication required: http_allow_anonymous admits only local requests, but " + reason.get());
        }
        return new Caller("", Scope.ADMINISTER, Caller.Kind.ANONYMOUS);
    }

    private static Optional<String> whyNotLocal(HttpServletRequest request) throws IOException {
        if (!InetAddress.getByName(request.getLocalAddr()).isLoopbackAddress()
                || !InetAddress.getByName(request.getRemoteAddr()).isLoopbackAddress()) {
            return Optional.of("this one does not use a loopback address");
        } else if (RequestOrigin.isForwarded(request::getHeader)) {
            return Optional.of("this one has passed a proxy");
        } else if (RequestOrigin.isForeign(request::getHeader)) {
            return Optional.of("this one comes from a page of another origin");
        }
        // DNS rebinding: the name of another site may resolve to this address
        String host = String.valueOf(request.getHeader("Host")).replaceAll(":\\d+$", "");
        return LOCAL_NAMES.contains(host)
                ? Optional.empty()
                : Optional.of("the Host header names " + Audit.printable(host));
    }

    /** The holder of the token or the login cookie in the headers of a request. Does not block. */
    public Optional<Caller> identify(UnaryOperator<String> headers) {
        String header = headers.apply("Authorization");
        return header != null && header.startsWith(BEARER)
                ? holder(header.substring(BEARER.length()).strip())
                : logins.apply(headers);
    }

    private Optional<Caller> holder(String secret) {
        if (nodeToken.matches(secret)) {
            return Optional.of(NodeToken.CALLER);
        }
        // of a main token that was set through the API there is only a hash, so its weakness shows only now
        return tokens.caller(secret)
                .filter(caller -> !caller.name().equals(Tokens.MAIN) || tokens.checkStrength(secret));
    }

    private static ApiException unauthenticated() {
        return new ApiException(
                401,
                "authentication required: the header Authorization: Bearer <token> is missing, or the token is invalid or"
                        + " expired. The administrator's token is in the file admin-token of the data directory");
    }

    /** Adds the {@link Caller#recheck}. It copies the headers, because the server reuses a request that has timed out. */
    Caller withRecheck(Caller caller, Scope needed, UnaryOperator<String> headers) {
        Map<String, String> credentials = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        List.of("Authorization", "Cookie").forEach(name -> credentials.put(name, headers.apply(name)));
        return new Caller(caller.name(), caller.scope(), caller.kind(), () -> {
            refresh.run();
            if (caller.kind() != Caller.Kind.ANONYMOUS || !admitsAnonymous()) {
                identify(credentials::get).orElseThrow(ApiGate::unauthenticated).require(needed);
            }
        });
    }
}
