package org.rmqtt.api.http;

import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Recognises requests that a browser sends on behalf of another site, or a proxy on behalf of its client. Stateless. */
public final class RequestOrigin {
    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");
    private static final List<String> PROXY_HEADERS =
            List.of("X-Forwarded-For", "Forwarded", "X-Real-IP", "X-Forwarded-Host", "X-Forwarded-Proto", "Via");

    private RequestOrigin() {}

    /**
     * Whether a request has a header that proxies add. The address of its connection is then not that of the client.
     *
     * @param headers gives the value of a header, or null
     */
    public static boolean isForwarded(UnaryOperator<String> headers) {
        return PROXY_HEADERS.stream().anyMatch(name -> headers.apply(name) != null);
    }

    /** Whether an HTTP method only reads. */
    public static boolean isSafe(String method) {
        return SAFE_METHODS.contains(method);
    }

    /**
     * Whether a page of another origin has caused a request. Programs send neither header, and so pass. Browsers send {@code
     * Sec-Fetch-Site} only to HTTPS and loopback addresses; otherwise {@code Origin} is compared with {@code Host}.
     *
     * @param headers gives the value of a header, or null
     */
    public static boolean isForeign(UnaryOperator<String> headers) {
        String site = headers.apply("Sec-Fetch-Site");
        if (site != null) {
            return !site.equals("same-origin") && !site.equals("none");
        }
        String origin = headers.apply("Origin");
        return origin != null && !origin.replaceFirst("^https?://", "").equalsIgnoreCase(headers.apply("Host"));
    }
}
