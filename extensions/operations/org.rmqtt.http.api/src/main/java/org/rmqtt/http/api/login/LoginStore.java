package org.rmqtt.http.api.login;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.rmqtt.api.config.OwnerFile;
import org.rmqtt.http.api.http.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logins, persisted in a file. A login is only added and then ended, and stays until it expires, so nodes agree whatever the order in
 * which they learn of it. Beyond a limit the oldest are dropped, which is the same choice on every node. Thread-safe; changes block,
 * lookups do not.
 */
final class LoginStore {
    static final int MAX_PER_PERSON = 32;

    private static final int MAX_LOGINS = 4000;
    private static final Logger LOG = LoggerFactory.getLogger(LoginStore.class);
    private static final Comparator<Login> NEWEST_FIRST =
            Comparator.comparingLong(Login::created).reversed().thenComparing(Login::id);

    private final Path file;
    private final LongSupplier clock;
    private volatile Map<String, Login> byId = Map.of();
    private boolean isUnsaved;

    LoginStore(Path file, LongSupplier clock) {
        this.file = file;
        this.clock = clock;
        try {
            if (Files.exists(file)) {
                byId = merged(List.of(Json.GSON.fromJson(Files.readString(file), Login[].class)));
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("Failed to read the login file {}; operators have to sign in again: {}", file, e.toString());
        }
    }

    /** Empty if it has ended or expired. */
    Optional<Login> find(String id) {
        return Optional.ofNullable(byId.get(id)).filter(login -> !login.ended() && clock.getAsLong() < login.expires());
    }

    /** The newest first, with those that have ended. */
    List<Login> all() {
        return List.copyOf(byId.values());
    }

    /** Also drops the expired ones, and repeats a failed write. It works on a full disk, when operators need to sign in most. */
    synchronized void merge(Collection<Login> others) {
        Map<String, Login> next = merged(others);
        if (next.equals(byId) && !isUnsaved) {
            return;
        }
        byId = next;
        try {
            OwnerFile.write(file, Json.bytes(Json.GSON.toJsonTree(all())));
            isUnsaved = false;
        } catch (IOException e) {
            // a restart must not restore a login that has ended
            boolean isDeleted = file.toFile().delete();
            if (!isUnsaved) {
                LOG.warn(
                        "Failed to write the login file {}{}; retrying: {}",
                        file,
                        isDeleted ? ", and deleted it" : "",
                        e.toString());
            }
            isUnsaved = true;
        }
    }

    private Map<String, Login> merged(Collection<Login> others) {
        Map<String, Login> known = new HashMap<>(byId);
        others.forEach(login -> known.merge(login.id(), login, (one, other) -> one.ended() ? one : other));
        long now = clock.getAsLong();
        Map<String, Integer> counts = new HashMap<>();
        Map<String, Login> next = new LinkedHashMap<>();
        for (Login login : known.values().stream().sorted(NEWEST_FIRST).toList()) {
            if (now < login.expires()
                    && counts.merge(login.name(), 1, Integer::sum) <= MAX_PER_PERSON
                    && next.size() < MAX_LOGINS) {
                next.put(login.id(), login);
            }
        }
        return next;
    }
}
