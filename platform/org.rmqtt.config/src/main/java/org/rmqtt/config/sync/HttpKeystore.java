package org.rmqtt.config.sync;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.rmqtt.api.config.FileWatch;
import org.rmqtt.api.config.OwnerFile;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.config.key.Catalog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS of the HTTP server: makes of the files that the configuration names the key store that Jetty reads. It is written
 * to the data folder, readable by its owner only, with a password that nobody needs to know. Confined to the thread of
 * {@link ConfigSync}.
 */
final class HttpKeystore {
    private static final Logger LOG = LoggerFactory.getLogger(HttpKeystore.class);
    private static final List<String> TLS_KEYS = List.of("cert", "key", "key_password");
    private static final String HTTPS = "org.apache.felix.https.";
    private static final int PASSWORD_BYTES = 24;

    private final Path file;
    private final BooleanSupplier reload;
    private KeyMaterial written;
    private List<Path> sources = List.of();
    private FileWatch watch = new FileWatch(sources);
    private String password;

    /** @param reload makes the running server read the key store again, and returns whether it has */
    HttpKeystore(Path dataDir, BooleanSupplier reload) {
        this.reload = reload;
        file = dataDir.resolve("http-keystore.p12");
    }

    /**
     * The configuration with the properties of Felix in place of the keys {@code cert}, {@code key} and {@code key_password}
     * of the HTTP server.
     *
     * @throws IllegalArgumentException if one of the files is not what it should be; the message names it
     */
    Map<String, Map<String, Object>> in(Map<String, Map<String, Object>> all) throws IOException {
        Map<String, Object> http = new LinkedHashMap<>(all.get(Catalog.HTTP_PID));
        sources = Stream.of(http.get("cert"), http.get("key"))
                .filter(Objects::nonNull)
                .map(name -> Path.of(name.toString()))
                .toList();
        watch = new FileWatch(sources);
        watch.markRead();
        Optional<KeyMaterial> own = read(http);
        http.keySet().removeAll(TLS_KEYS);
        if (own.isPresent()) {
            update(own.get());
            http.put("org.apache.felix.http.enable", false);
            http.put("org.osgi.service.http.port.secure", http.get("org.osgi.service.http.port"));
            http.put(HTTPS + "enable", true);
            // probes and load balancers send an address that the certificate does not name
            http.put(HTTPS + "ssl.sni.hostCheck", false);
            http.put(HTTPS + "keystore", file.toString());
            http.put(HTTPS + "keystore.type", "PKCS12");
            http.put(HTTPS + "keystore.password", password);
            http.put(HTTPS + "keystore.key.password", password);
        }
        return with(http, all);
    }

    /**
     * The configuration for a start: files that cannot be used leave the HTTP server closed, never without TLS, and the
     * broker's listeners open. It opens when they have been mended.
     */
    Map<String, Map<String, Object>> atStart(Map<String, Map<String, Object>> all) throws IOException {
        try {
            return in(all);
        } catch (IllegalArgumentException e) {
            LOG.error("Failed to start the HTTP server: {}", e.getMessage());
            Map<String, Object> http = new LinkedHashMap<>(all.get(Catalog.HTTP_PID));
            http.keySet().removeAll(TLS_KEYS);
            http.put("org.apache.felix.http.enable", false);
            http.put(HTTPS + "enable", false);
            return with(http, all);
        }
    }

    private static Map<String, Map<String, Object>> with(
            Map<String, Object> http, Map<String, Map<String, Object>> all) {
        Map<String, Map<String, Object>> changed = new LinkedHashMap<>(all);
        changed.put(Catalog.HTTP_PID, http);
        return changed;
    }

    /** Whether one of the files has changed since it was read. */
    boolean isStale() {
        return watch.isDue();
    }

    /** The certificate and the key that the server's properties name. An {@link IllegalArgumentException} says why they are unusable. */
    static Optional<KeyMaterial> read(Map<String, Object> http) {
        if (http.containsKey("cert") != http.containsKey("key")) {
            throw new IllegalArgumentException("http.cert and http.key must be set together: one is missing");
        }
        try {
            return Optional.ofNullable(http.get("cert"))
                    .map(cert -> KeyMaterial.read(
                            Path.of(cert.toString()),
                            Path.of(http.get("key").toString()),
                            http.getOrDefault("key_password", "").toString()));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("http.cert and http.key: " + e.getMessage(), e);
        }
    }

    private void update(KeyMaterial own) throws IOException {
        if (!own.equals(written)) {
            if (!replaceInRunningServer(own)) {
                // a new password changes the server's configuration, which restarts it
                byte[] random = new byte[PASSWORD_BYTES];
                new SecureRandom().nextBytes(random);
                String fresh = HexFormat.of().formatHex(random);
                write(own, fresh.toCharArray());
                password = fresh;
            }
            written = own;
            own.warnings(Instant.now()).forEach(warning -> LOG.warn("http.cert = {}: {}", sources.get(0), warning));
        }
    }

    private boolean replaceInRunningServer(KeyMaterial own) throws IOException {
        if (password == null) {
            return false;
        }
        write(own, password.toCharArray());
        return reload.getAsBoolean();
    }

    private void write(KeyMaterial own, char[] secret) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, secret);
            store.setKeyEntry("http", own.key(), secret, own.chain().toArray(Certificate[]::new));
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            store.store(out, secret);
            OwnerFile.write(file, out.toByteArray());
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("invalid http.cert or http.key: " + e.getMessage(), e);
        }
    }
}
