package org.rmqtt.bridge.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collector;
import javax.net.ssl.SSLException;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.http.HostConnector;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.bridge.BatchLink;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.RejectedException;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.UnavailableException;
import org.rmqtt.bridge.Words;

/** Posts one batch at a time, in order. */
final class PostLink extends BatchLink<String> {
    private static final int MAX_BATCH_CHARS = 1 << 20;
    private static final int MAX_RESPONSE_BYTES = 4096;

    /** These concern the credentials or a rate limit, and say nothing about a message. */
    private static final Set<Integer> UNAVAILABLE = Set.of(401, 407, 425, 429);

    private static final Set<Integer> TIMEOUTS = Set.of(408, 504);

    /** How some versions of InfluxDB 2 and 3 reject an empty batch, after they have checked the token and the bucket. */
    private static final Pattern NO_POINTS = Pattern.compile("requires points|write was empty");

    /**
     * What to post.
     *
     * @param scheme precedes the key {@code token} in the Authorization header
     * @param isInflux whether an empty request tests the credentials, and an error response can be logged
     */
    record Format(
            String url,
            String scheme,
            String contentType,
            int batchSize,
            Function<Parcel, String> item,
            Collector<CharSequence, ?, String> body,
            boolean isInflux) {}

    private final Site site;
    private final Format format;
    private final URI url;
    private HttpClient client;
    private ScheduledThreadPoolExecutor timer;
    private long notBeforeNanos = System.nanoTime();
    private String lastError;
    private boolean isContentRejected;

    PostLink(Site site, Format format) {
        super(site, format.batchSize, MAX_BATCH_CHARS);
        this.site = site;
        this.format = format;
        url = HttpCalls.url(format.url);
    }

    @Override
    public void open() throws IOException, InterruptedException {
        timer = new ScheduledThreadPoolExecutor(1, task -> new Thread(task, site.name() + "-timer"));
        timer.setRemoveOnCancelPolicy(true);
        if (System.nanoTime() - notBeforeNanos < 0) {
            throw new IOException(lastError);
        }
        client = HttpCalls.client()
                .executor(Runnable::run)
                .sslContext(site.tls("root_cert"))
                .build();
        if (format.isInflux) {
            postNothing(false);
            return;
        }
        int port = url.getPort() >= 0 ? url.getPort() : url.getScheme().equalsIgnoreCase("https") ? 443 : 80;
        HostConnector.connect(HostConnector.addresses(url.getHost(), port), site.timeout())
                .close();
    }

    @Override
    public void test() throws IOException, InterruptedException {
        postNothing(true);
    }

    /** Posts an empty batch. A server may reject that and still accept messages, so only a test fails then. */
    private void postNothing(boolean isTest) throws IOException, InterruptedException {
        try {
            write(List.of());
        } catch (RejectedException e) {
            if (isTest ? !(format.isInflux && NO_POINTS.matcher(lastError).find()) : !isContentRejected) {
                throw new IOException(format.isInflux ? lastError : lastError + " for an empty batch");
            }
        }
    }

    @Override
    protected String prepare(Parcel parcel) {
        return format.item.apply(parcel);
    }

    @Override
    protected long weigh(String item) {
        return item.length();
    }

    @Override
    protected void write(List<String> batch) throws IOException, InterruptedException {
        String body = batch.stream().collect(format.body);
        CompletableFuture<HttpResponse<byte[]>> call = HttpCalls.send(
                client, request(body), site.timeout().plus(transferTime(batch)), MAX_RESPONSE_BYTES, timer);
        HttpResponse<byte[]> response;
        try {
            response = call.get();
        } catch (ExecutionException e) {
            checkForTls();
            if (!batch.isEmpty() && isClosedByServer(e.getCause())) {
                // like status 500; the next request gets a new connection anyway
                throw new RejectedException("the server closed the connection without a valid response", true);
            }
            throw new IOException(Words.of(e));
        } finally {
            call.cancel(true);
        }
        if (response.statusCode() / 100 == 2) {
            return;
        }
        Optional<String> retryAfter = response.headers().firstValue("Retry-After");
        Duration pause = RetryAfter.of(retryAfter.orElse(""), Instant.now());
        notBeforeNanos = System.nanoTime() + pause.toNanos();
        // the response of an arbitrary server may echo the request's credentials
        lastError = "server error: " + response.statusCode()
                + (retryAfter.isEmpty() ? "" : ", Retry-After " + pause.toSeconds() + " s")
                + (format.isInflux ? " " + new String(response.body(), UTF_8).strip() : "");
        int status = response.statusCode();
        if (status < 400 || UNAVAILABLE.contains(status) || retryAfter.isPresent()) {
            throw new UnavailableException(lastError);
        }
        if (TIMEOUTS.contains(status)) {
            throw new IOException(lastError);
        }
        isContentRejected = status == 400 || status == 422;
        if (status == 400) {
            // the response of Go's and nginx's servers to a plaintext request
            checkForTls();
        }
        throw new RejectedException(lastError, status >= 500);
    }

    private static boolean isClosedByServer(Throwable failure) {
        return failure instanceof IOException
                && !(failure instanceof HttpTimeoutException
                        || failure instanceof ConnectException
                        || failure instanceof UnknownHostException
                        || failure instanceof SSLException);
    }

    private void checkForTls() throws IOException {
        if (url.getScheme().equalsIgnoreCase("http")) {
            site.checkForTls(80, "use https://");
        }
    }

    private HttpRequest request(String body) {
        Table settings = site.settings();
        HttpRequest.Builder request = HttpRequest.newBuilder(url).header("Content-Type", format.contentType);
        if (settings.has("token")) {
            request.header("Authorization", format.scheme + " " + settings.text("token"));
        } else if (settings.has("username")) {
            request.header(
                    "Authorization",
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString((settings.text("username") + ":" + settings.text("password"))
                                            .getBytes(UTF_8)));
        }
        settings.below("headers").forEach(request::setHeader);
        return request.POST(HttpRequest.BodyPublishers.ofString(body)).build();
    }

    @Override
    protected void disconnect() {
        timer.shutdownNow();
        if (client != null) {
            client.shutdownNow();
            client = null;
        }
    }
}
