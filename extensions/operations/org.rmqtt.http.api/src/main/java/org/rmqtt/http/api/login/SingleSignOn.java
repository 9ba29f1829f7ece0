package org.rmqtt.http.api.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import org.rmqtt.api.login.IdentityProvider;
import org.rmqtt.api.login.IdentityProvider.Attempt;
import org.rmqtt.api.login.LoginException;
import org.rmqtt.api.login.Operator;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Audit;
import org.rmqtt.http.api.http.Tokens;

/**
 * Sends a browser to the identity provider, and signs it in when it returns. The attempt is stored only in the browser's cookie, so any
 * node can finish it, and no other browser can. Thread-safe; blocks.
 */
final class SingleSignOn {
    static final String CALLBACK = LoginServlet.PATH + "/callback";

    /** How many threads of the HTTP server a slow provider can hold. */
    private static final int MAX_CALLS = 8;

    private static final Duration ATTEMPT_LIFETIME = Duration.ofMinutes(10);
    private static final Pattern ORIGIN =
            Pattern.compile("https?://([\\w.-]{1,253}|\\[[\\p{XDigit}:.]{2,45}])(:\\d{1,5})?");

    /** A path without dot segments, and without a slash at its end. */
    private static final Pattern PREFIX = Pattern.compile("(?:/[\\w~-][\\w.~-]{0,63}){0,8}");

    private static final Pattern BASE_URL = Pattern.compile(ORIGIN.pattern() + PREFIX.pattern());
    private static final String SET_COOKIE = "Set-Cookie";

    private final LoginService service;
    private final Semaphore calls = new Semaphore(MAX_CALLS);

    private interface Call<T> {
        T run() throws LoginException;
    }

    SingleSignOn(LoginService service) {
        this.service = service;
    }

    /**
     * The browser's {@code Origin} and the path prefix that it sees are the public address, whatever a balancer does to the request. The
     * provider checks that it is registered.
     */
    URI begin(HttpServletRequest request, String prefix, HttpServletResponse response) {
        String origin = Objects.toString(request.getHeader("Origin"), "");
        if (!ORIGIN.matcher(origin).matches()) {
            throw ApiException.bad("the header Origin is missing or invalid; a proxy must forward it");
        }
        if (!PREFIX.matcher(prefix).matches()) {
            throw ApiException.bad("prefix must be empty, or a path of letters, digits and -._~ such as /broker");
        }
        IdentityProvider provider = provider();
        String secret = Secrets.generate();
        URI url = call(502, () -> provider.begin(attempt(origin + prefix, secret)));
        String cookie = secret + "." + URLEncoder.encode(origin + prefix, UTF_8);
        response.addHeader(SET_COOKIE, Cookies.ATTEMPT.header(cookie, ATTEMPT_LIFETIME, origin.startsWith("https:")));
        return url;
    }

    void finish(HttpServletRequest request, HttpServletResponse response, Duration lifetime) {
        Map<String, String> parameters = new HashMap<>();
        request.getParameterMap().forEach((name, values) -> parameters.put(name, values[0]));
        Attempt attempt = stored(request, true)
                .or(() -> stored(request, false))
                .filter(own -> Secrets.areEqual(own.state(), parameters.getOrDefault("state", "")))
                .orElseThrow(() -> new ApiException(
                        403,
                        "this sign-in was not begun in this browser at this address, was replaced by a newer one,"
                                + " or took more than 10 minutes"));
        boolean isSecure = "https".equals(attempt.callback().getScheme());
        response.addHeader(SET_COOKIE, Cookies.ATTEMPT.header("", Duration.ZERO, isSecure));
        IdentityProvider provider = provider();
        Operator operator = call(403, () -> provider.finish(attempt, parameters));
        Operator printable = new Operator(Audit.printable(operator.name()), operator.scope());
        String secret = service.signIn(printable, provider.name(), lifetime, request.getRemoteAddr());
        response.addHeader(SET_COOKIE, Cookies.LOGIN.header(secret, lifetime, isSecure));
    }

    /** An HTTPS origin counts only in the secure cookie, which another host cannot plant. */
    private static Optional<Attempt> stored(HttpServletRequest request, boolean isSecure) {
        try {
            return Cookies.ATTEMPT
                    .read(request::getHeader, isSecure)
                    .map(cookie -> URLDecoder.decode(cookie, UTF_8).split("\\.", 2))
                    .filter(parts -> parts.length == 2
                            && BASE_URL.matcher(parts[1]).matches()
                            && parts[1].startsWith("https:") == isSecure)
                    .map(parts -> attempt(parts[1], parts[0]));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static Attempt attempt(String baseUrl, String secret) {
        return new Attempt(URI.create(baseUrl + CALLBACK), Tokens.hash("state " + secret), secret);
    }

    private IdentityProvider provider() {
        return service.provider()
                .orElseThrow(() -> new ApiException(503, "no plug-in for single sign-on is running on this node"));
    }

    private <T> T call(int failureStatus, Call<T> call) {
        if (!calls.tryAcquire()) {
            throw new ApiException(503, MAX_CALLS + " sign-ins are waiting for the identity provider; try again later");
        }
        try {
            return call.run();
        } catch (LoginException e) {
            throw new ApiException(failureStatus, String.valueOf(e.getMessage()));
        } finally {
            calls.release();
        }
    }
}
