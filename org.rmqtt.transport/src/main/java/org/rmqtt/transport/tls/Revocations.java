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

/** The revocations that one listener knows. They outlast its reconfigurations and a restart. Thread-safe. */
public final class Revocations {
    private final Store appendedStore;
    private final Store configuredStore;

    /** From the file of {@code client_ca_certs}. */
    private volatile CrlHistory appended = CrlHistory.EMPTY;

    /** From {@code client_crl}. */
    private volatile CrlHistory configured = CrlHistory.EMPTY;

    /** The revoked certificates after a refresh, and what was wrong with it. */
    record Result(Set<Serial> revoked, List<String> problems) {}

    /** The file of one history. Guarded by the enclosing instance. */
    private static final class Store {
        private final @Nullable CrlHistoryFile file;

        /** The content of the file; null until it has been read. */
        private @Nullable CrlHistory persisted;

        Store(@Nullable Path dataDirectory, String name) {
            file = dataDirectory == null
                    ? null
                    : new CrlHistoryFile(dataDirectory.resolve("crl").resolve(name));
        }

        /** The content the first time, and then nothing. */
        CrlHistory restore() {
            if (file == null || persisted != null) {
                return CrlHistory.EMPTY;
            }
            CrlHistory stored = file.read();
            persisted = stored;
            return stored;
        }

        void persist(CrlHistory history, List<String> problems) {
            if (file != null && !history.equals(persisted)) {
                try {
                    file.write(history);
                    persisted = history;
                } catch (RuntimeException e) {
                    problems.add(String.valueOf(e.getMessage()));
                }
            }
        }
    }

    /** Without a data directory, nothing is persisted. */
    public Revocations(String listener, @Nullable Path dataDirectory) {
        String name = URLEncoder.encode(listener, StandardCharsets.UTF_8);
        appendedStore = new Store(dataDirectory, name + ".appended");
        configuredStore = new Store(dataDirectory, name + ".bin");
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
            restore(source, authorities);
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
        appended = appended.plus(appendedStore.restore().signedBy(authorities));
        appended = appended.with(new Update(path.toString(), lists, authorities, false), Instant.now(), problems::add);
        appendedStore.persist(appended, problems);
    }

    /** The stored lists stand in for a server that is down, but not for a file that is missing. */
    private synchronized void restore(RevocationSource source, List<X509Certificate> authorities) {
        CrlHistory stored = configuredStore.restore();
        configured = configured.plus(source.file() == null ? stored : stored.signedBy(authorities));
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
        configuredStore.persist(next, problems);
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
