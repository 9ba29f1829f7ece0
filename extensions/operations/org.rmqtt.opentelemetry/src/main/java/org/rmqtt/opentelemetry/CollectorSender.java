package org.rmqtt.opentelemetry;

import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.common.export.Compressor;
import io.opentelemetry.sdk.common.export.HttpResponse;
import io.opentelemetry.sdk.common.export.HttpSender;
import io.opentelemetry.sdk.common.export.HttpSenderConfig;
import io.opentelemetry.sdk.common.export.MessageWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import javax.net.ssl.X509ExtendedTrustManager;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.api.tls.ClientTls;

/**
 * Posts what the SDK's exporter writes, with Java's HTTP client on the executor that is given: the sender of the SDK leaves
 * the client its own pool, whose threads outlive it by a minute. An answer from 200 to 299 is good, but may say that some
 * points were not wanted.
 */
final class CollectorSender implements HttpSender {
    /** The answer of a collector is a few bytes, and a sentence if it has something to say. */
    private static final int BODY_MAX_BYTES = 64 * 1024;

    private final HttpSenderConfig config;
    private final ScheduledExecutorService executor;
    private final Consumer<Rejection> rejections;
    private final HttpClient client;
    private volatile Future<?> underWay = CompletableFuture.completedFuture(null);

    /**
     * A sender for one collector.
     *
     * @param rejections gets what each good answer says of points that were not wanted
     */
    CollectorSender(HttpSenderConfig config, ScheduledExecutorService executor, Consumer<Rejection> rejections) {
        this.config = config;
        this.executor = executor;
        this.rejections = rejections;
        HttpClient.Builder builder = HttpCalls.client().executor(executor).connectTimeout(config.getConnectTimeout());
        builder.sslContext(
                config.getTrustManager() instanceof X509ExtendedTrustManager trust
                        ? ClientTls.context(trust)
                        : ClientTls.context(null, null));
        client = builder.build();
    }

    @Override
    public void send(MessageWriter message, Consumer<HttpResponse> onResponse, Consumer<Throwable> onError) {
        HttpRequest request;
        try {
            request = request(message);
        } catch (IOException e) {
            onError.accept(e);
            return;
        }
        var answer = HttpCalls.send(client, request, config.getTimeout(), BODY_MAX_BYTES, executor);
        underWay = answer;
        answer.whenComplete((response, failure) -> {
            if (failure != null) {
                onError.accept(failure);
            } else if (response.statusCode() / 100 != 2) {
                onError.accept(new IOException("HTTP status " + response.statusCode()));
            } else {
                rejections.accept(Rejection.in(response.body()));
                onResponse.accept(new Answer(response.statusCode()));
            }
        });
    }

    private HttpRequest request(MessageWriter message) throws IOException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(config.getEndpoint()).header("Content-Type", config.getContentType());
        config.getHeadersSupplier()
                .get()
                .forEach((name, values) -> values.forEach(value -> request.header(name, value)));
        ByteArrayOutputStream body = new ByteArrayOutputStream(message.getContentLength());
        Compressor compressor = config.getCompressor();
        if (compressor == null) {
            message.writeMessage(body);
        } else {
            request.header("Content-Encoding", compressor.getEncoding());
            try (OutputStream packed = compressor.compress(body)) {
                message.writeMessage(packed);
            }
        }
        return request.POST(HttpRequest.BodyPublishers.ofByteArray(body.toByteArray()))
                .build();
    }

    /** What the exporter wants to know of an answer that is good. */
    private record Answer(int status) implements HttpResponse {
        @Override
        public int getStatusCode() {
            return status;
        }

        @Override
        public String getStatusMessage() {
            return "";
        }

        @Override
        public byte[] getResponseBody() {
            return new byte[0];
        }
    }

    @Override
    public CompletableResultCode shutdown() {
        underWay.cancel(true);
        client.shutdownNow();
        return CompletableResultCode.ofSuccess();
    }
}
