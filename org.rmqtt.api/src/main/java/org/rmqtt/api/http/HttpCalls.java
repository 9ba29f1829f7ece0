package org.rmqtt.api.http;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.tls.ClientTls;

/**
 * Requests with an end: the time-out of {@link HttpRequest} is over when the header of an answer is there, and a server that
 * stalls in the body after it would hold up who asks for ever. Stateless.
 */
public final class HttpCalls {
    static {
        // the JDK reads it once, when its first client is created
        System.getProperties().putIfAbsent("jdk.httpclient.allowRestrictedHeaders", "host");
    }

    private HttpCalls() {}

    /** Begins an HTTP/1.1 client that can send to any {@link #url}. For HTTPS, give it a context from {@link ClientTls}. */
    public static HttpClient.Builder client() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    }

    /**
     * Parses an HTTP or HTTPS URL for {@link #send}. Its host may be a {@link HostAlias}.
     *
     * @throws IllegalArgumentException if it is none; the message does not quote it
     */
    public static URI url(String text) {
        String expected = "it must be an http:// or https:// URL with a host, and a port from 1 to 65535 if it has one";
        String[] parts = text.strip().split("://", 2);
        if (parts.length < 2 || !parts[0].matches("(?i)https?")) {
            throw new IllegalArgumentException(expected);
        }
        try {
            URI url = new URI(HostAlias.inUrl(parts[0].toLowerCase(Locale.ROOT) + "://" + parts[1]));
            if (url.getHost() == null || url.getPort() == 0 || url.getPort() > 65_535) {
                throw new IllegalArgumentException(expected);
            }
            return url;
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(expected + " (" + e.getReason() + ")");
        }
    }

    /**
     * Sends a request to an address of its host that accepts connections.
     *
     * @param timeout for everything from now on: connecting, sending, and the answer to its last byte
     * @param bodyMaxBytes how much of the body is read; what is longer is cut there, and its connection closed
     * @param timer watches the time; what comes after the future may run on it
     * @return the answer; or a failure, never wrapped in another: {@link HttpTimeoutException} when the time is over, and the
     *     connection is closed then. Cancelling it closes the connection too
     */
    public static CompletableFuture<HttpResponse<byte[]>> send(
            HttpClient client,
            HttpRequest request,
            Duration timeout,
            int bodyMaxBytes,
            ScheduledExecutorService timer) {
        CompletableFuture<HttpResponse<byte[]>> answer = new CompletableFuture<>();
        Future<?> deadline;
        try {
            deadline = timer.schedule(
                    () -> answer.completeExceptionally(new HttpTimeoutException(
                            "timeout: no complete response within " + timeout.toMillis() + " ms")),
                    timeout.toNanos(),
                    TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
        answer.whenComplete((response, failure) -> deadline.cancel(false));
        Duration connectTimeout = client.connectTimeout().orElse(timeout);
        new HttpCall<>(
                        client,
                        header -> new LimitedBody(bodyMaxBytes),
                        connectTimeout,
                        HostConnector::addresses,
                        answer)
                .start(request);
        return answer;
    }

    /**
     * Sends a request to an address of its host that accepts connections, for a caller that limits the time and the body itself.
     *
     * @return the response. Completing it with a timeout closes the connection, and makes the next request prefer another address
     */
    public static <T> CompletableFuture<HttpResponse<T>> send(
            HttpClient client, HttpRequest request, HttpResponse.BodyHandler<T> body, Duration connectTimeout) {
        CompletableFuture<HttpResponse<T>> response = new CompletableFuture<>();
        new HttpCall<>(client, body, connectTimeout, HostConnector::addresses, response).start(request);
        return response;
    }
}
