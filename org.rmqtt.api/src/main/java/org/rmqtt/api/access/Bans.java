package org.rmqtt.api.access;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The bans of the cluster. A change is complete when it acts and is on the disk of this node and of each other one that answers;
 * the rest get it when they are back. Thread-safe; nothing blocks.
 */
@ProviderType
public interface Bans {
    /** Those that hold now, the newest first. */
    List<Ban> all();

    /** Bans, in place of a ban of the same value, and disconnects who is meant. Fails if there is no room for it. */
    CompletionStage<Void> add(Ban ban);

    /** The active ban of exactly this value. */
    default Optional<Ban> find(Ban.Kind kind, String value) {
        return all().stream()
                .filter(ban -> ban.kind() == kind && ban.value().equals(value))
                .findFirst();
    }

    /**
     * Adds an automatic ban, unless its value is banned already or automatic bans have used up their share of the list.
     * Bans that arrive together are persisted together.
     *
     * @return completes with whether the ban is in effect on this node
     */
    default CompletionStage<Boolean> propose(Ban ban) {
        return CompletableFuture.completedFuture(false);
    }

    /** Lifts a ban; completes with whether there was one. */
    CompletionStage<Boolean> lift(Ban.Kind kind, String value);
}
