package org.rmqtt.transport.tls;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.api.tls.KeyMaterial;

/**
 * Where a listener finds certificate revocation lists.
 *
 * @param location a file, or an HTTP or HTTPS URL
 * @param refresh how often a URL is read
 */
public record RevocationSource(String location, Duration refresh) {
    private static final int MAX_BYTES = 16 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The file; null for a URL. */
    Path file() {
        return location.matches("(?is)https?://.*") ? null : Path.of(location);
    }

    /**
     * Reads the lists; blocks.
     *
     * @throws IllegalArgumentException if that fails; the message names the source
     */
    List<X509CRL> read() {
        byte[] content = file() == null ? download() : readFile();
        if (content.length > MAX_BYTES) {
            throw new IllegalArgumentException(this + " is larger than " + (MAX_BYTES >> 20) + " MB");
        }
        return KeyMaterial.revocationLists(toString(), content);
    }

    private byte[] readFile() {
        try (InputStream in = Files.newInputStream(file())) {
            return in.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            throw new IllegalArgumentException(this + " cannot be read: " + e, e);
        }
    }

    private byte[] download() {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        HttpClient client =
                HttpCalls.client().followRedirects(HttpClient.Redirect.NORMAL).build();
        try {
            HttpResponse<byte[]> response = HttpCalls.send(
                            client,
                            HttpRequest.newBuilder(HttpCalls.url(location)).build(),
                            TIMEOUT,
                            MAX_BYTES + 1,
                            timer)
                    .join();
            if (response.statusCode() != 200) {
                throw new IllegalArgumentException(this + " returned HTTP status " + response.statusCode());
            }
            return response.body();
        } catch (CompletionException e) {
            throw new IllegalArgumentException(this + " cannot be downloaded: " + e.getCause(), e);
        } finally {
            client.shutdownNow();
            timer.shutdownNow();
        }
    }

    @Override
    public String toString() {
        return "client_crl " + KeyCatalog.withoutUrlSecrets(location);
    }
}
