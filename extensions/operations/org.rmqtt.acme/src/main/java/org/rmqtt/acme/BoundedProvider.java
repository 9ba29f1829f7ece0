package org.rmqtt.acme;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.rmqtt.api.http.HttpCalls;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.connector.Connection;
import org.shredzone.acme4j.connector.DefaultConnection;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.exception.AcmeProtocolException;
import org.shredzone.acme4j.provider.GenericAcmeProvider;

/** Limits the time and the size of acme4j's responses. Its own timeout ends with the headers, so a stalled body would stop all renewals. */
final class BoundedProvider extends GenericAcmeProvider {
    private static final int MAX_BODY_BYTES = 1 << 20;

    private final SSLContext tls;
    private Optional<Instant> retryAfter = Optional.empty();

    BoundedProvider(SSLContext tls) {
        this.tls = tls;
    }

    /** The {@code Retry-After} of the latest response, if that was an error. acme4j reports it only for the problem {@code rateLimited}. */
    Optional<Instant> retryAfter() {
        return retryAfter;
    }

    /** Its thread ends a second after the last request; the default pool would outlive a stopped plug-in by a minute. */
    @Override
    public HttpClient createHttpClient(NetworkSettings settings) {
        return HttpCalls.client()
                .sslContext(tls)
                .proxy(ProxySelector.getDefault())
                .followRedirects(HttpClient.Redirect.NORMAL)
                .executor(new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>()))
                .build();
    }

    @Override
    public Connection connect(URI server, NetworkSettings settings, HttpClient client) {
        return new DefaultConnection(createHttpConnector(settings, client)) {
            @Override
            protected void sendRequest(Session session, URL url, Consumer<HttpRequest.Builder> content)
                    throws IOException {
                HttpRequest.Builder request = httpConnector.createRequestBuilder(url);
                content.accept(request);
                retryAfter = Optional.empty();
                lastResponse = send(client, request.build(), settings.getTimeout());
                if (lastResponse.statusCode() >= HttpURLConnection.HTTP_BAD_REQUEST) {
                    try {
                        retryAfter = getRetryAfter();
                    } catch (AcmeProtocolException malformed) {
                        // the backoff applies, and the response's own error is reported
                    }
                }
            }
        };
    }

    private static HttpResponse<InputStream> send(HttpClient client, HttpRequest request, Duration timeout)
            throws IOException {
        CompletableFuture<HttpResponse<InputStream>> response =
                HttpCalls.send(client, request, headers -> boundedBody(), timeout);
        try {
            return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (TimeoutException e) {
            IOException failure = new HttpTimeoutException("no complete response within " + timeout.toSeconds() + " s");
            response.completeExceptionally(failure);
            throw failure;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } finally {
            response.cancel(true);
        }
    }

    /** A longer body is truncated. */
    private static BodySubscriber<InputStream> boundedBody() {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        return BodySubscribers.mapping(
                BodySubscribers.ofByteArrayConsumer(chunk ->
                        chunk.filter(any -> body.size() < MAX_BODY_BYTES).ifPresent(body::writeBytes)),
                done -> new ByteArrayInputStream(body.toByteArray()));
    }
}
