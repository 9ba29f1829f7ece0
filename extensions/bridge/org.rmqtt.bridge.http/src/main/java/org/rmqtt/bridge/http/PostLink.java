package org.rmqtt.bridge.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Function;
import java.util.stream.Collector;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.http.HostAlias;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.Words;

/** Posts one batch at a time, in order. A batch whose content is rejected is halved until the messages at fault are found. */
final class PostLink implements Link {
    private static final int MAX_BATCH_CHARS = 1 << 20;
    private static final int MAX_RESPONSE_BYTES = 4096;
    private static final Set<Integer> REJECTED_CONTENT = Set.of(400, 413, 422);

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

    private record Item(Parcel parcel, String text) {}

    private final Site site;
    private final Format format;
    private final URI url;
    private final List<Item> batch = new ArrayList<>();
    private HttpClient client;
    private ScheduledThreadPoolExecutor timer;
    private int batchChars;
    private long notBeforeNanos = System.nanoTime();
    private String lastError;

    PostLink(Site site, Format format) {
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
        if (client == null) {
            client = HttpCalls.client()
                    .executor(Runnable::run)
                    .sslContext(site.tls("root_cert"))
                    .build();
        }
        if (format.isInflux) {
            post("");
            return;
        }
        try (Socket socket = new Socket()) {
            int port = url.getPort() >= 0 ? url.getPort() : url.getScheme().equalsIgnoreCase("https") ? 443 : 80;
            socket.connect(new InetSocketAddress(HostAlias.reveal(url.getHost()), port), (int)
                    site.timeout().toMillis());
        }
    }

    @Override
    public boolean send(Parcel parcel) throws IOException, InterruptedException {
        Item item = new Item(parcel, format.item.apply(parcel));
        batch.add(item);
        batchChars += item.text.length();
        if (batch.size() >= format.batchSize || batchChars >= MAX_BATCH_CHARS) {
            flush();
        }
        return true;
    }

    @Override
    public void flush() throws IOException, InterruptedException {
        if (!batch.isEmpty()) {
            write(batch);
        }
        batch.clear();
        batchChars = 0;
    }

    private void write(List<Item> items) throws IOException, InterruptedException {
        if (post(items.stream().map(Item::text).collect(format.body))) {
            items.forEach(item -> item.parcel.delivered());
        } else if (items.size() == 1) {
            items.get(0).parcel.refused(lastError);
        } else {
            write(items.subList(0, items.size() / 2));
            write(items.subList(items.size() / 2, items.size()));
        }
    }

    /** Returns false if the content is rejected, and throws if the request is to be retried. */
    private boolean post(String body) throws IOException, InterruptedException {
        CompletableFuture<HttpResponse<byte[]>> call =
                HttpCalls.send(client, request(body), site.timeout(), MAX_RESPONSE_BYTES, timer);
        HttpResponse<byte[]> response;
        try {
            response = call.get();
        } catch (ExecutionException e) {
            throw new IOException(Words.of(e));
        } finally {
            call.cancel(true);
        }
        if (response.statusCode() / 100 == 2) {
            return true;
        }
        Duration pause =
                RetryAfter.of(response.headers().firstValue("Retry-After").orElse(""), Instant.now());
        notBeforeNanos = System.nanoTime() + pause.toNanos();
        // the response of an arbitrary server may echo the request's credentials
        lastError = "server error: " + response.statusCode()
                + (pause.isZero() ? "" : ", Retry-After " + pause.toSeconds() + " s")
                + (format.isInflux ? " " + new String(response.body(), UTF_8).strip() : "");
        if (!REJECTED_CONTENT.contains(response.statusCode()) || !pause.isZero()) {
            throw new IOException(lastError);
        }
        return false;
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
    public void close() {
        timer.shutdownNow();
        batch.clear();
        batchChars = 0;
    }
}
