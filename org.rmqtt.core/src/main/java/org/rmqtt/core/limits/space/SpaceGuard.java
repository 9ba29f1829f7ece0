package org.rmqtt.core.limits.space;

import java.util.function.Supplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.SpaceView.Store;

/** Decides whether a store is full for an owner although it has room for others. Thread-safe, and quick. */
@FunctionalInterface
public interface SpaceGuard {
    /** Refuses nobody. */
    SpaceGuard NONE = (store, owners) -> false;

    /** Whether the store is in its last tenth and one of the owners is large. They are computed only in the last tenth. */
    boolean refuses(Store store, Supplier<Owners> owners);

    /** The client id of the largest queue in the journal, if that was a large owner when they were last counted. */
    default @Nullable String largeQueue() {
        return null;
    }
}
