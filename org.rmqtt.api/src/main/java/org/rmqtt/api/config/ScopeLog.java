package org.rmqtt.api.config;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reads one scope of the {@link SettingsLog}, and changes it by compare-and-set. It is a service of the core, for a {@link ConfigScope}
 * whose invariants span several keys. Thread-safe.
 */
@ProviderType
public interface ScopeLog {
    /**
     * The committed values of a scope, by their keys in that scope.
     *
     * @param version the configuration version that last changed the scope, or 0
     */
    record Snapshot(String scope, long version, Map<String, String> values) {
        /** The values are copied. */
        public Snapshot {
            values = Map.copyOf(values);
        }

        @Override
        public String toString() {
            return scope + " at version " + version;
        }
    }

    /** As {@link SettingsLog#isAvailable}. */
    boolean isAvailable();

    /** What this node has applied so far. */
    Snapshot read(String scope);

    /** Completes with true when this node has applied all that was committed before the call, or with false after the timeout. */
    CompletionStage<Boolean> catchUp(Duration timeout);

    /**
     * Sets keys, unless another call has changed the scope since it was read. In both cases it completes when {@link #read} shows the
     * outcome. A conflict is detected among the versions of the history, so read after {@link #catchUp}. A change through {@link
     * SettingsLog#append} is no conflict.
     *
     * <p>Fails with an {@link IllegalStateException} if the cluster does not confirm the change, which may still take effect.
     */
    CompletionStage<Void> compareAndSet(String author, Snapshot expected, Map<String, String> values);
}
