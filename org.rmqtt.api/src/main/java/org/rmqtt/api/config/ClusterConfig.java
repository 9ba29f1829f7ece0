package org.rmqtt.api.config;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The configuration that the nodes of a Raft cluster share. A change is committed to the Raft log as a new version, and each node
 * applies it once. A key is the name of a {@link ConfigScope}, a slash, and a key of that scope.
 *
 * <p>Changes complete with their version. They fail with an {@link IllegalArgumentException} if they are invalid, and with an {@link
 * IllegalStateException} if the cluster does not confirm them. Thread-safe.
 */
@ProviderType
public interface ClusterConfig {
    /** The scope of plug-in settings, whose keys are a plug-in's name, a slash, and a key of its file. */
    String SETTINGS = "settings";

    /** The scope that has the value {@code true} for the name of each plug-in that is to run. */
    String PLUGINS = "plugins";

    /** Whether a key can be changed here now. It cannot if it is node-local, or outside a Raft cluster. */
    boolean isShared(String scope, String key);

    /**
     * Whether a change of this key that grants access must go through the log. Unlike {@link #isShared}, that is also true on a node
     * that has not joined its Raft cluster yet, where {@link #change} fails.
     */
    default boolean requiresLog(String scope, String key) {
        return isShared(scope, key);
    }

    /**
     * The outcome of a {@linkplain #revoke revocation}.
     *
     * @param version the version that has committed it; 0 if it is still pending
     * @param localFailure why this node has not applied and persisted it; empty if it has
     * @param peerFailures the same for each other node, by its id
     */
    record Revoked(long version, String localFailure, Map<Long, String> peerFailures) {}

    /**
     * Removes a key that grants access, such as a user, if it {@linkplain #requiresLog requires the log}. Each reachable node applies
     * the removal at once, and commits it when there is a quorum. The scope must put it into effect even if it cannot persist it.
     */
    default CompletionStage<Revoked> revoke(String author, String scope, String key) {
        return change(author, scope, Collections.singletonMap(key, null))
                .thenApply(version -> new Revoked(version, "", Map.of()));
    }

    /**
     * As {@link #revoke}, for a change that only takes access away from a named table of a plug-in, such as the removal of a link's grant.
     * The table is {@linkplain SuspendedTable suspended} until the change is persisted. If one of the keys does not require the log, only this
     * node makes the change, and the version is 0.
     *
     * @param properties as for {@link #configure}, with the index that the table has on this node
     */
    default CompletionStage<Revoked> revokeTable(String author, String plugin, String name, Map<String, ?> properties) {
        return configure(author, plugin, properties).thenApply(version -> new Revoked(version, "", Map.of()));
    }

    /** Changes keys of a scope; a null value removes its key. */
    CompletionStage<Long> change(String author, String scope, Map<String, String> values);

    /** As {@link #change}, but completes with 0 and changes nothing if one of the keys is set. Of parallel calls for one key, one succeeds. */
    default CompletionStage<Long> create(String author, String scope, Map<String, String> values) {
        throw new UnsupportedOperationException();
    }

    /** Applies and persists, on this node, a change that is meant for all nodes but cannot use the Raft log. Node-local keys are ignored. */
    CompletionStage<Void> changeHere(String scope, Map<String, String> values);

    /** Changes settings of a plug-in, given as Config Admin has them. */
    CompletionStage<Long> configure(String author, String plugin, Map<String, ?> properties);

    /** Restores the values from before a version, as a new version. Refused if one of its keys has another value by now. */
    CompletionStage<Long> rollBack(String author, long version);

    /** The latest revisions, the newest first, with secrets masked. Empty outside a Raft cluster. */
    List<SettingsLog.Revision> history();

    /** Completes when this node has applied a version, and all later ones that it has received; fails with the reason if it cannot. */
    CompletionStage<Void> whenApplied(long version);

    /** Completes when the plug-ins of this node have received all changes of its configuration so far, also outside a cluster. */
    default CompletionStage<Void> whenDelivered() {
        return CompletableFuture.completedFuture(null);
    }

    /** Begins to record the changes that the caller is about to make to Config Admin. */
    Edit edit(String author);

    /** Changes in Config Admin that are meant for the cluster. */
    interface Edit {
        /** Commits the shared keys that have changed since; completes with 0 if there are none. */
        CompletionStage<Long> commit();
    }
}
