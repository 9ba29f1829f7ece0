package org.rmqtt.http.api.deploy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.node.NodeQueries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's side of a change to a jar, which the node that has the HTTP request coordinates. A node takes part in one change at a time,
 * and checks each by its own configuration. Thread-safe; blocks on the disk.
 *
 * <pre>
 * BEGIN     reserves the node; without a SHA-256, the change removes the jar
 * CHUNK     appends to the staged file, which is not deployed under that name
 * PREPARE   verifies and syncs that file
 * COMMIT    renames it, or removes the jar, and releases the node
 * ABORT     releases the node at any step
 * </pre>
 */
final class JarReceiver {
    static final String BEGIN = "jar.begin";
    static final String CHUNK = "jar.chunk";
    static final String PREPARE = "jar.prepare";
    static final String COMMIT = "jar.commit";
    static final String ABORT = "jar.abort";

    private static final Logger LOG = LoggerFactory.getLogger(JarReceiver.class);

    /** After this long without a step the coordinator counts as crashed, and another change may begin. */
    private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final long node;
    private final UploadPolicy policy;
    private final JarStore store;

    /** Null between changes. */
    private Change change;

    private long lastStepNanos;

    /** The jar is null until it is prepared. */
    private record Change(String id, long coordinator, String bundle, String sha256, long bytes, BundleJar jar) {
        boolean isRemoval() {
            return sha256.isEmpty();
        }
    }

    @FunctionalInterface
    private interface Step {
        boolean run(JsonObject with) throws IOException;
    }

    JarReceiver(long node, UploadPolicy policy, JarStore store) {
        this.node = node;
        this.policy = policy;
        this.store = store;
    }

    void offerTo(NodeQueries queries) {
        queries.offerAtOnce(BEGIN, with -> run(this::begin, with));
        queries.offerAtOnce(CHUNK, with -> run(this::append, with));
        queries.offerAtOnce(PREPARE, with -> run(this::prepare, with));
        queries.offerAtOnce(COMMIT, with -> run(this::commit, with));
        queries.offerAtOnce(ABORT, with -> run(this::abort, with));
    }

    private synchronized JsonElement run(Step step, JsonObject with) {
        try {
            return Json.of("changed", step.run(with) ? 1 : 0);
        } catch (IOException e) {
            throw new ApiException(500, "failed to store the jar: " + e);
        }
    }

    /** Nodes on one machine may share the directory. */
    private Path staged() {
        return policy.directory().resolve(".upload-" + node + ".tmp");
    }

    private boolean begin(JsonObject with) throws IOException {
        policy.requireAllowed();
        if (change != null && System.nanoTime() - lastStepNanos < LEASE_NANOS) {
            throw new ApiException(409, "another change to a jar is in progress");
        }
        Change next = new Change(
                with.get("id").getAsString(),
                with.get("coordinator").getAsLong(),
                BundleJar.checkedName(with.get("bundle").getAsString()),
                with.get("sha256").getAsString(),
                with.get("bytes").getAsLong(),
                null);
        policy.requireSize(next.bytes());
        Files.deleteIfExists(staged());
        Files.createFile(staged());
        change = next;
        lastStepNanos = System.nanoTime();
        return false;
    }

    private boolean isCurrent(JsonObject with) {
        return change != null && change.id().equals(with.get("id").getAsString());
    }

    private void requireCurrent(JsonObject with) throws IOException {
        policy.requireAllowed();
        if (!isCurrent(with)) {
            throw new ApiException(409, "the change has timed out or was aborted");
        }
        lastStepNanos = System.nanoTime();
    }

    private boolean append(JsonObject with) throws IOException {
        requireCurrent(with);
        byte[] chunk = Base64.getDecoder().decode(with.get("data").getAsString());
        if (Files.size(staged()) + chunk.length > change.bytes()) {
            throw new ApiException(409, "the jar has changed during the transfer");
        }
        Files.write(staged(), chunk, StandardOpenOption.APPEND);
        return false;
    }

    private boolean prepare(JsonObject with) throws IOException {
        requireCurrent(with);
        if (change.isRemoval()) {
            // fails if the bundle has several jars
            store.deployed(change.bundle());
            return false;
        }
        BundleJar jar = BundleJar.read(staged());
        if (!jar.sha256().equals(change.sha256()) || !jar.bundle().equals(change.bundle())) {
            throw new ApiException(409, "the jar has changed during the transfer");
        }
        policy.requireNoConflict(jar);
        store.target(jar.bundle());
        try (FileChannel file = FileChannel.open(staged(), StandardOpenOption.WRITE)) {
            file.force(true);
        }
        change = new Change(change.id(), change.coordinator(), jar.bundle(), jar.sha256(), jar.bytes(), jar);
        return false;
    }

    private boolean commit(JsonObject with) throws IOException {
        requireCurrent(with);
        try {
            return change.isRemoval() ? remove() : deploy(change.jar());
        } finally {
            release();
        }
    }

    private boolean remove() throws IOException {
        boolean isRemoved = store.remove(change.bundle());
        if (isRemoved) {
            LOG.info("Removed the jar of {} through the HTTP API of node {}", change.bundle(), change.coordinator());
        }
        return isRemoved;
    }

    private boolean deploy(BundleJar jar) throws IOException {
        if (jar == null) {
            throw new ApiException(409, "the jar has not been verified");
        }
        boolean isDeployed = store.deploy(jar);
        if (isDeployed) {
            LOG.info(
                    "Deployed the jar of {} {} (SHA-256 {}) through the HTTP API of node {}",
                    jar.bundle(),
                    jar.version(),
                    jar.sha256(),
                    change.coordinator());
        }
        return isDeployed;
    }

    private boolean abort(JsonObject with) throws IOException {
        if (isCurrent(with)) {
            release();
        }
        return false;
    }

    private void release() throws IOException {
        change = null;
        Files.deleteIfExists(staged());
    }
}
