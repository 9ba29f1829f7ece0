package org.rmqtt.transport.tls;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.transport.tls.ClientTrust.Serial;
import org.rmqtt.transport.tls.CrlHistory.Update;

/** The revocations that one listener knows. They outlast its reconfigurations, and those from a URL also a restart. Thread-safe. */
public final class Revocations {
    private final @Nullable CrlHistoryFile file;

    /** From the file of {@code client_ca_certs}. */
    private volatile CrlHistory appended = CrlHistory.EMPTY;

    /** From {@code client_crl}. */
    private volatile CrlHistory configured = CrlHistory.EMPTY;

    /** The content of the file; null until it has been read. Guarded by this. */
    private @Nullable CrlHistory persisted;

    /** The revoked certificates after a refresh, and what was wrong with it. */
    record Result(Set<Serial> revoked, List<String> problems) {}

    /** Without a data directory, nothing is persisted. */
    public Revocations(String listener, @Nullable Path dataDirectory) {
        file = dataDirectory == null
                ? null
                : new CrlHistoryFile(dataDirectory
                        .resolve("crl")
                        .resolve(URLEncoder.encode(listener, StandardCharsets.UTF_8) + ".bin"));
    }

    /**
     * Reads the lists of a listener; blocks.
     *
     * @param isOpening whether these settings are not yet in effect
     * @throws IllegalArgumentException if they are not, and {@code client_crl} has never been read successfully
     */
    Result refresh(TlsSettings settings, List<X509Certificate> authorities, boolean isOpening) {
        List<String> problems = new ArrayList<>();
        Set<Serial> revoked = new HashSet<>();
        if (settings.requireClient() && settings.clientAuthorities() != null) {
            try {
                refreshAppended(settings.clientAuthorities(), authorities, problems);
            } catch (RuntimeException e) {
                if (isOpening) {
                    throw e;
                }
                problems.add(String.valueOf(e.getMessage()));
            }
            appended.lists().forEach(list -> revoked.addAll(list.revoked()));
        }
        RevocationSource source = settings.revocations();
        if (source != null) {
            if (source.file() == null) {
                restore();
            }
            boolean isRequired = isOpening && !configured.knows(source.toString());
            try {
                Update update = new Update(source.toString(), source.read(), authorities, source.file() == null);
                refreshConfigured(update, isRequired, problems);
            } catch (RuntimeException e) {
                if (isRequired) {
                    throw e;
                }
                problems.add(String.valueOf(e.getMessage()));
            }
            configured.lists().forEach(list -> revoked.addAll(list.revoked()));
        }
        return new Result(revoked, List.copyOf(problems));
    }

    private synchronized void refreshAppended(Path path, List<X509Certificate> authorities, List<String> problems) {
        List<X509CRL> lists = KeyMaterial.revocationLists(path);
        appended = appended.with(new Update(path.toString(), lists, authorities, false), Instant.now(), problems::add);
    }

    private synchronized void restore() {
        if (file != null && persisted == null) {
            CrlHistory stored = file.read();
            persisted = stored;
            configured = configured.plus(stored);
        }
    }

    private synchronized void refreshConfigured(Update update, boolean isRequired, List<String> problems) {
        if (Thread.currentThread().isInterrupted()) {
            // the listener was closed during the download, and its successor may already own the file
            throw new IllegalArgumentException("reading " + update.source() + " was interrupted");
        }
        if (isRequired && update.requiresSignature() && !update.isSigned()) {
            throw new IllegalArgumentException(update.source() + " is not signed by a certificate of client_ca_certs");
        }
        CrlHistory next = configured.with(update, Instant.now(), problems::add);
        configured = next;
        if (file != null && update.requiresSignature() && !next.equals(persisted)) {
            try {
                file.write(next);
                persisted = next;
            } catch (RuntimeException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
    }

    /** A message for each list of these settings that is past its next update time. Does not block. */
    List<String> expired(TlsSettings settings, Instant now) {
        List<String> all = new ArrayList<>();
        if (settings.requireClient() && settings.clientAuthorities() != null) {
            all.addAll(appended.expired(settings.clientAuthorities().toString(), now));
        }
        if (settings.revocations() != null) {
            all.addAll(configured.expired(settings.revocations().toString(), now));
        }
        return all;
    }
}
