package org.rmqtt.bridge.reductstore;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.bridge.Labels;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.UnavailableException;
import org.rmqtt.bridge.Words;
import org.rmqtt.bridge.settings.ServerUrl;

/** The connection to a server, which has its buckets made and is asked now and then whether it is there. */
final class ReductLink implements Link {
    /** These concern the token, the bucket or a rate limit, and say nothing about a record. */
    private static final Set<Integer> UNAVAILABLE = Set.of(401, 403, 404, 429);

    private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int MOST_BODY_BYTES = 4096;

    private final Site site;
    private final List<Labels> labels;
    private final List<BatchWriter> writers = new ArrayList<>();
    private HttpClient client;
    private ScheduledThreadPoolExecutor timer;
    private long heardNanos;

    ReductLink(Site site) {
        this.site = site;
        labels = site.settings().tables("entries").stream().map(Labels::new).toList();
    }

    @Override
    public void open() throws Exception {
        timer = new ScheduledThreadPoolExecutor(1, task -> new Thread(task, site.name() + "-timer"));
        timer.setRemoveOnCancelPolicy(true);
        client = HttpCalls.client()
                .executor(Runnable::run)
                .sslContext(site.settings().flag("verify_ssl") ? site.tls("root_cert") : AnyServer.tls())
                .build();
        try {
            call(request("info"));
        } catch (IOException e) {
            if (ServerUrl.of(site.settings()).scheme().equals("http")
                    && !e.getMessage().startsWith("server error")) {
                site.checkForTls(80, "use https://");
            }
            throw e;
        }
    }

    @Override
    public void begin() throws Exception {
        Map<String, BatchWriter> byPath = new HashMap<>();
        writers.clear();
        for (Table entry : site.settings().tables("entries")) {
            String bucket = "b/" + entry.text("remote.bucket");
            long quota = entry.size("remote.quota_size");
            // it is there already, or the token may write to it and no more
            call(
                    request(bucket)
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString(
                                    quota == 0 ? "{}" : "{\"quota_type\":\"FIFO\",\"quota_size\":" + quota + "}")),
                    409,
                    403);
            writers.add(byPath.computeIfAbsent(
                    bucket + "/" + entry.text("remote.entry"), path -> new BatchWriter(this, path)));
        }
    }

    HttpRequest.Builder request(String path) {
        Table settings = site.settings();
        HttpRequest.Builder request = HttpRequest.newBuilder(
                HttpCalls.url(settings.text("servers").replaceFirst("/+$", "") + "/api/v1/" + path));
        return settings.has("api_token")
                ? request.header("Authorization", "Bearer " + settings.text("api_token"))
                : request;
    }

    /** Fails unless the status is 200 or one of these. */
    HttpResponse<byte[]> call(HttpRequest.Builder request, int... expected) throws IOException, InterruptedException {
        HttpRequest built = request.build();
        // the labels of a batch are headers
        long bytes = built.bodyPublisher()
                        .map(HttpRequest.BodyPublisher::contentLength)
                        .orElse(0L)
                + built.headers().map().values().stream()
                        .flatMap(List::stream)
                        .mapToLong(String::length)
                        .sum();
        CompletableFuture<HttpResponse<byte[]>> call =
                HttpCalls.send(client, built, site.timeout().plus(site.transferTime(bytes)), MOST_BODY_BYTES, timer);
        try {
            HttpResponse<byte[]> answer = call.get();
            if (answer.statusCode() != 200
                    && Arrays.stream(expected).noneMatch(status -> status == answer.statusCode())) {
                throw UNAVAILABLE.contains(answer.statusCode())
                        ? new UnavailableException(words(answer))
                        : new IOException(words(answer));
            }
            heardNanos = System.nanoTime();
            return answer;
        } catch (ExecutionException e) {
            throw new IOException(Words.of(e));
        } finally {
            call.cancel(true);
        }
    }

    HttpResponse<byte[]> head(String path, int... expected) throws IOException, InterruptedException {
        return call(request(path).method("HEAD", HttpRequest.BodyPublishers.noBody()), expected);
    }

    static String words(HttpResponse<byte[]> answer) {
        return "server error: " + answer.statusCode() + " "
                + answer.headers().firstValue("x-reduct-error").orElse("");
    }

    @Override
    public boolean send(Parcel parcel) throws IOException, InterruptedException {
        writers.get(parcel.route()).add(parcel, labels.get(parcel.route()));
        return true;
    }

    @Override
    public void flush() throws IOException, InterruptedException {
        for (BatchWriter writer : writers) {
            writer.flush();
        }
    }

    @Override
    public String trouble() throws IOException, InterruptedException {
        if (System.nanoTime() - heardNanos > ASK_NANOS) {
            call(request("info"));
        }
        return "";
    }

    @Override
    public void close() {
        timer.shutdownNow();
        if (client != null) {
            client.shutdownNow();
            client = null;
        }
        writers.clear();
    }
}
