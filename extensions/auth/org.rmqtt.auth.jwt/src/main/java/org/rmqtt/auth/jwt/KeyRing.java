package org.rmqtt.auth.jwt;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jose4j.jwk.JsonWebKey;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.http.HostAlias;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.api.tls.ClientTls;
import org.rmqtt.support.toml.FileText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The keys of now, read again from time to time. Those that it has stay while no others can be read. Thread-safe; nothing blocks. */
final class KeyRing implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KeyRing.class);
    private static final int MAX_BYTES = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Between two readings, however many clients send tokens that no key verifies. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** The longest interval after a failed reading, so that the alarm ends soon after the outage. */
    private static final Duration RETRY = Duration.ofSeconds(10);

    private final String name;

    /** Null unless the keys are fetched. It may contain credentials. */
    private final URI url;

    private final Supplier<CompletableFuture<byte[]>> source;
    private final Function<String, List<JsonWebKey>> format;
    private final Duration period;
    private final ScheduledExecutorService thread;
    private volatile List<JsonWebKey> keys;
    private volatile Runnable onChanged = () -> {};
    private volatile String trouble = "";

    // guarded by this
    private CompletableFuture<Void> reading;
    private long readNanos = System.nanoTime() - PAUSE.toNanos();
    private Future<?> timer = CompletableFuture.completedFuture(null);
    private boolean isClosed;

    // confined to the thread
    private byte[] content;

    private KeyRing(
            String name,
            URI url,
            Supplier<CompletableFuture<byte[]>> source,
            Function<String, List<JsonWebKey>> format,
            List<JsonWebKey> keys,
            Duration period,
            ScheduledExecutorService thread) {
        this.name = name;
        this.url = url;
        this.source = source;
        this.format = format;
        this.keys = keys;
        this.period = period;
        this.thread = thread;
    }

    /** The ring that settings ask for; a file is read at once. An {@link IllegalArgumentException} says why there is none. */
    static KeyRing of(JwtConfig config, Function<String, Path> files, ScheduledExecutorService thread) {
        if (config.jwks().matches("(?i)https?://.*")) {
            HttpRequest request =
                    HttpRequest.newBuilder(HttpCalls.url(config.jwks())).build();
            HttpClient http = HttpCalls.client()
                    .connectTimeout(TIMEOUT)
                    .sslContext(ClientTls.context(files.apply(config.tls_ca()), null))
                    .build();
            return new KeyRing(
                    withoutSecrets(request.uri()),
                    request.uri(),
                    () -> HttpCalls.send(http, request, TIMEOUT, MAX_BYTES + 1, thread)
                            .thenApply(KeyRing::body),
                    json -> KeyFormats.set(json, false),
                    List.of(),
                    ConfigValues.parseDuration(config.jwks__refresh()),
                    thread);
        }
        if (!config.jwks().isBlank()) {
            return ofFile(files.apply(config.jwks()), json -> KeyFormats.set(json, true), thread);
        }
        if (config.encrypt().equals("hmac-based")) {
            return new KeyRing(
                    "hmac_secret",
                    null,
                    null,
                    null,
                    KeyFormats.secret(config.hmac__secret(), config.hmac__base64()),
                    null,
                    thread);
        }
        if (config.public__key().isBlank()) {
            throw new IllegalArgumentException("encrypt = \"public-key\" requires public_key");
        }
        return ofFile(files.apply(config.public__key()), KeyFormats::pem, thread);
    }

    /** A URL with user information or a query counts as a secret, so only its server is named. */
    private static String withoutSecrets(URI url) {
        boolean isSecret = url.getRawUserInfo() != null || url.getRawQuery() != null;
        return url.getScheme() + "://" + HostAlias.reveal(url.getHost())
                + (url.getPort() < 0 ? "" : ":" + url.getPort()) + (isSecret ? "" : url.getRawPath());
    }

    private static KeyRing ofFile(
            Path file, Function<String, List<JsonWebKey>> format, ScheduledExecutorService thread) {
        return new KeyRing(
                file.toString(),
                null,
                () -> CompletableFuture.supplyAsync(() -> bytes(file), thread),
                format,
                read(file, format),
                PAUSE,
                thread);
    }

    /** The keys in a file. An {@link IllegalArgumentException} names the file and says why it has none. */
    static List<JsonWebKey> read(Path file, Function<String, List<JsonWebKey>> format) {
        try {
            return format.apply(text(bytes(file)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
        }
    }

    private static byte[] bytes(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            throw new IllegalArgumentException(Files.exists(file) ? "the file is unreadable" : "file not found", e);
        }
    }

    private static byte[] body(HttpResponse<byte[]> response) {
        if (response.statusCode() != 200) {
            throw new IllegalArgumentException("HTTP status " + response.statusCode());
        }
        return response.body();
    }

    private static String text(byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException("the content is larger than " + MAX_BYTES + " bytes");
        }
        return FileText.of(bytes).text();
    }

    /**
     * Begins to reload the keys. Those of the same URL stay in effect until then, so that an edit during an outage locks nobody out.
     *
     * @param previous the ring of the previous settings, or null
     */
    void start(KeyRing previous, Runnable onKeysChanged) {
        onChanged = onKeysChanged;
        if (previous != null && url != null && url.equals(previous.url)) {
            keys = previous.keys;
            trouble = previous.trouble;
        }
        if (isReloadable()) {
            renew();
        }
    }

    /** Empty as long as none could be read. */
    List<JsonWebKey> keys() {
        return keys;
    }

    boolean isReloadable() {
        return source != null;
    }

    /** Why the last reading has failed; empty if it has not. */
    String trouble() {
        return trouble;
    }

    /** Completes when the keys have been read again, or could not be. */
    synchronized CompletionStage<Void> renew() {
        if (reading == null) {
            reading = new CompletableFuture<>();
            thread.schedule(
                    () -> source.get().whenCompleteAsync(this::take, thread),
                    readNanos + PAUSE.toNanos() - System.nanoTime(),
                    TimeUnit.NANOSECONDS);
        }
        return reading;
    }

    private void take(byte[] bytes, Throwable failure) {
        try {
            if (failure != null) {
                complain(failure.getCause());
            } else if (!Arrays.equals(bytes, content)) {
                keys = format.apply(text(bytes));
                content = bytes;
                trouble = "";
                onChanged.run();
                LOG.info("Loaded JWT verification keys from {}: {} keys", name, keys.size());
            }
        } catch (RuntimeException e) {
            complain(e);
        }
        endReading().complete(null);
    }

    private synchronized CompletableFuture<Void> endReading() {
        CompletableFuture<Void> ended = reading;
        reading = null;
        readNanos = System.nanoTime();
        timer.cancel(false);
        if (!isClosed) {
            long millis = trouble.isEmpty() ? period.toMillis() : Math.min(period.toMillis(), RETRY.toMillis());
            timer = thread.schedule(this::renew, millis, TimeUnit.MILLISECONDS);
        }
        return ended;
    }

    private void complain(Throwable failure) {
        String now = "Failed to load JWT verification keys from " + name + ": "
                + Objects.requireNonNullElse(failure.getMessage(), "the server is unreachable") + "; "
                + (keys.isEmpty() ? "no token can be verified" : "the previous keys remain in effect");
        content = null;
        if (!now.equals(trouble)) {
            trouble = now;
            LOG.warn("{}", now);
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        timer.cancel(false);
    }
}
