package org.rmqtt.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import javax.net.ssl.SSLException;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.api.login.LoginException;

/** Sends the SDK's requests with a deadline and a size limit, and names the cause of a failure. Thread-safe; blocks. */
final class ProviderClient {
    private static final int MAX_BODY_BYTES = 1 << 20;

    private final HttpClient client;
    private final Duration timeout;
    private final ScheduledExecutorService timer;

    ProviderClient(OidcSettings settings, ScheduledExecutorService timer) {
        this.timer = timer;
        timeout = settings.timeout();
        client = HttpCalls.client().sslContext(settings.tls()).build();
    }

    /** The body of a document, whatever its media type: providers label JSON in many ways. */
    String get(String what, URI url) throws LoginException {
        HTTPResponse response = send(what, new HTTPRequest(HTTPRequest.Method.GET, url));
        if (response.getStatusCode() != HTTPResponse.SC_OK) {
            throw new LoginException(
                    what + " at " + url + " returned status " + response.getStatusCode() + "; check issuer");
        }
        return response.getBody();
    }

    HTTPResponse send(String what, HTTPRequest request) throws LoginException {
        CompletableFuture<HttpResponse<byte[]>> pending;
        try {
            pending = HttpCalls.send(client, convert(what, request), timeout, MAX_BODY_BYTES, timer);
        } catch (IllegalArgumentException e) {
            throw new LoginException(String.valueOf(e.getMessage()));
        }
        try {
            HttpResponse<byte[]> answer = pending.get();
            HTTPResponse response = new HTTPResponse(answer.statusCode());
            response.setHeader("Content-Type", "application/json");
            response.setBody(new String(answer.body(), UTF_8));
            return response;
        } catch (ExecutionException e) {
            throw new LoginException("failed to reach " + what + " at " + request.getURI() + ": " + cause(e));
        } catch (InterruptedException e) {
            pending.cancel(true);
            Thread.currentThread().interrupt();
            throw new LoginException("the node is shutting down");
        }
    }

    private static HttpRequest convert(String what, HTTPRequest request) {
        HttpRequest.Builder builder = HttpRequest.newBuilder(
                        OidcSettings.secureUrl(what, request.getURI().toString()))
                .method(
                        request.getMethod().name(),
                        request.getBody() == null
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(request.getBody()));
        try {
            request.getHeaderMap().forEach((name, values) -> values.forEach(value -> builder.header(name, value)));
        } catch (IllegalArgumentException quotesTheValue) {
            throw new IllegalArgumentException("the credentials for " + what + " are not valid in an HTTP header");
        }
        return builder.build();
    }

    private static String cause(Throwable failure) {
        String found = "the connection was closed";
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            String message = Objects.toString(cause.getMessage(), "");
            if (message.contains("unable to find valid certification path")) {
                return "its certificate is not signed by a trusted CA; set tls.ca";
            } else if (cause instanceof UnresolvedAddressException) {
                return "unknown host";
            } else if (cause instanceof HttpTimeoutException) {
                return message;
            } else if (cause instanceof SSLException) {
                found = "TLS handshake failed: " + message;
            } else if (cause instanceof ConnectException) {
                found = message.isEmpty() ? "connection refused" : message;
            }
        }
        return found;
    }
}
