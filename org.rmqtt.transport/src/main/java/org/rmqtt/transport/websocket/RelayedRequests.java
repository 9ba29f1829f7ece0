package org.rmqtt.transport.websocket;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.http.RequestOrigin;

/** Recognizes a WebSocket handshake that a proxy sends for its client, or a browser for a page of another site. Stateless. */
public final class RelayedRequests {
    /**
     * Browsers send a scheme, a host and a port. Libraries also omit the scheme or the brackets of {@code ::1}, or append a path. No
     * name is resolved or compared with {@code Host}: with DNS rebinding, another site's name has a loopback address.
     */
    private static final Pattern LOCAL_ORIGIN = Pattern.compile(
            "(?:[a-z][a-z0-9+.-]*://)?(?:localhost|127(?:\\.\\d{1,3}){3}|::1|\\[(?:::|(?:0:){7})1])(?::\\d{1,5})?(?:/\\S*)?",
            Pattern.CASE_INSENSITIVE);

    private RelayedRequests() {}

    /** The origin {@code null} is another site, because any page can get it with a sandboxed frame. */
    public static boolean isRelayed(HttpHeaders headers) {
        return RequestOrigin.isForwarded(headers::get)
                || Stream.of(HttpHeaderNames.ORIGIN, HttpHeaderNames.SEC_WEBSOCKET_ORIGIN)
                        .flatMap(name -> headers.getAll(name).stream())
                        .anyMatch(origin -> !LOCAL_ORIGIN.matcher(origin).matches());
    }
}
