package org.rmqtt.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import org.rmqtt.api.config.OwnerFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The latest {@link AcmeState} of this node, and its files. The methods that access files are confined to the plug-in's thread. */
final class StateStore {
    private static final Logger LOG = LoggerFactory.getLogger(StateStore.class);

    private final Path file;
    private volatile AcmeState state = AcmeState.EMPTY;
    private boolean isLoaded;

    StateStore(Path dataDir) {
        file = dataDir.resolve("acme.json");
    }

    AcmeState get() {
        return state;
    }

    /** Takes a state if it is later than the present one. Does not block. */
    synchronized void merge(AcmeState other) {
        if (other.version().isAfter(state.version())) {
            state = other;
        }
    }

    /** Reads the state, unless that has been done. Returns whether this call has. */
    boolean load() throws IOException {
        if (isLoaded) {
            return false;
        }
        if (Files.exists(file)) {
            try {
                merge(AcmeState.parse(new String(Files.readAllBytes(file), UTF_8)));
            } catch (IllegalArgumentException e) {
                LOG.warn("{} is corrupt; obtaining the certificate from another node or from the CA", file);
            }
        }
        isLoaded = true;
        return true;
    }

    void persist() throws IOException {
        AcmeState current = get();
        if (!current.equals(AcmeState.EMPTY)) {
            update(file, current.encode());
        }
    }

    /** Takes over the certificate in the listeners' file if it has renewed the state's, as after a restore of the data directory. */
    void recover(Path target, AcmeSettings settings) {
        AcmeState current = get();
        InstalledCertificate.read(target)
                .filter(installed -> installed.renews(current, settings))
                .ifPresent(installed -> {
                    // not the present time, so that a later certificate of another node still wins
                    long issued =
                            installed.certificate().getNotBefore().toInstant().toEpochMilli();
                    merge(current.withAttempt(settings, issued).withCertificate(installed.pem(), issued));
                    LOG.info("Using the certificate in {}: it is newer than the one in {}", target, file);
                });
    }

    /**
     * Writes the certificate and its key as one file, so that no listener reads one without the other. An expired certificate does not
     * replace a valid one.
     */
    void install(Path target, Instant now) throws IOException {
        AcmeState current = get();
        if (current.pem().isEmpty()
                || (InstalledCertificate.isExpired(current.certificate(), now)
                        && InstalledCertificate.read(target)
                                .filter(installed -> !InstalledCertificate.isExpired(installed.certificate(), now))
                                .isPresent())) {
            return;
        }
        if (update(target, current.pem())) {
            LOG.info(
                    "Wrote the certificate for {} to {}, valid until {}",
                    current.request(),
                    target,
                    current.certificate().getNotAfter().toInstant());
        }
    }

    private static boolean update(Path target, String text) throws IOException {
        byte[] content = text.getBytes(UTF_8);
        if (Files.isRegularFile(target)
                && Files.size(target) == content.length
                && Arrays.equals(Files.readAllBytes(target), content)) {
            return false;
        }
        OwnerFile.write(target, content);
        return true;
    }
}
