package org.rmqtt.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

    /** Reads the state, unless that has been done. */
    void load() throws IOException {
        if (!isLoaded && Files.exists(file)) {
            try {
                merge(AcmeState.parse(new String(Files.readAllBytes(file), UTF_8)));
            } catch (IllegalArgumentException e) {
                LOG.warn("{} is corrupt; obtaining the certificate from another node or from the CA", file);
            }
        }
        isLoaded = true;
    }

    void persist() throws IOException {
        AcmeState current = get();
        if (!current.equals(AcmeState.EMPTY)) {
            update(file, current.encode());
        }
    }

    /** Writes the certificate and its key as one file, so that no listener reads one without the other. */
    void install(Path target) throws IOException {
        AcmeState current = get();
        if (!current.pem().isEmpty() && update(target, current.pem())) {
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
