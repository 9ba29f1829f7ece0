package org.rmqtt.cluster.raft.component;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.cluster.raft.disk.CommitMark;
import org.rmqtt.cluster.raft.disk.Disk;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.cluster.raft.server.GroupFolder;
import org.rmqtt.cluster.raft.server.RaftNode;
import org.rmqtt.cluster.raft.settings.RaftSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What an operator wants done by hand: {@code rmqttd cluster} puts the file {@code cluster.request} into the data folder,
 * with a number, what to do and with what, each on a line; the answer is {@code cluster.answer} beside it, with the number,
 * {@code done} or {@code failed}, and what to say. Whoever may write there may do anything to this node anyway. Confined to
 * the thread of {@link ClusterNode}.
 */
final class OperatorRequests {
    private static final Logger LOG = LoggerFactory.getLogger(OperatorRequests.class);
    private static final Duration OLDEST = Duration.ofMinutes(1);
    /** The number of a request that was made while the node was stopped; it does not expire. */
    private static final String AT_START = "at-start";

    private static final long DOWNLOAD_MINUTES = 5;

    private final Path file;
    private final Path answer;
    private final Supplier<View> view;
    private final Changer changer;
    private final StateMachine machine;
    private final BlockingQueue<Download> download = new ArrayBlockingQueue<>(1);
    private Request open;
    /** The last applied log entry when the current backup was requested. */
    private long backupIndex;

    /** How many snapshots had failed by then. */
    private long failedSnapshots;

    private boolean isDownloading;

    private record Download(Path target, CompletableFuture<String> done) {}

    private record Request(String number, String verb, String argument) {}

    /**
     * What a request sees of the node.
     *
     * @param identity null before it is loaded
     * @param server null while there is none
     * @param repair null unless the storage is damaged
     */
    record View(RaftSettings settings, Identity identity, RaftNode server, StorageRepair repair) {}

    /** Makes the folder of a cluster. */
    interface Work {
        void run() throws IOException;
    }

    /** Gives the node another identity. */
    interface Changer {
        /** Closes the server, does the work, and goes on with another identity, with the state that it has if told so. */
        void change(Identity identity, boolean sameLog, Work work) throws IOException;
    }

    OperatorRequests(Path data, Supplier<View> view, Changer changer, StateMachine machine) {
        this.machine = machine;
        file = data.resolve("cluster.request");
        answer = data.resolve("cluster.answer");
        this.view = view;
        this.changer = changer;
    }

    /** Asks for a back-up without the file of requests. Any thread. */
    CompletionStage<String> backUp(Path target) {
        Download wanted =
                new Download(target, new CompletableFuture<String>().orTimeout(DOWNLOAD_MINUTES, TimeUnit.MINUTES));
        return download.offer(wanted)
                ? wanted.done
                : CompletableFuture.failedFuture(new IllegalStateException("another backup is in progress"));
    }

    private void stepDownload(Download wanted) {
        try {
            Optional<String> result = wanted.done.isDone() ? Optional.empty() : backup(wanted.target);
            if (result.isPresent()) {
                // as in the storage of a stopped node, so that the archives of a cluster can be compared
                CommitMark.raise(Files.createDirectories(Path.of(wanted.target + ".mark")), backupIndex);
                wanted.done.complete(result.get());
            }
        } catch (IOException | RuntimeException e) {
            wanted.done.completeExceptionally(e);
        }
        isDownloading = !download.removeIf(each -> each.done.isDone());
    }

    /** Does the next thing for a request, if there is one. */
    void step() {
        RaftNode server = view.get().server();
        if (server != null && open == null && !isDownloading) {
            backupIndex = server.appliedIndex();
            failedSnapshots = server.failedSnapshots();
        }
        Optional.ofNullable(download.peek()).ifPresent(this::stepDownload);
        try {
            if (open == null && Files.exists(file) && startRestore().isEmpty()) {
                open = take();
            }
            if (open != null) {
                carryOut().ifPresent(text -> finish("done", text));
            }
        } catch (IOException | RuntimeException e) {
            finish("failed", describe(e));
        }
    }

    /** The restore that was requested while the node was stopped, as long as the node has no cluster. */
    private Optional<Request> startRestore() throws IOException {
        Identity identity = view.get().identity();
        if ((identity != null && identity.cluster() != null) || Files.notExists(file)) {
            return Optional.empty();
        }
        List<String> lines = Files.readAllLines(file);
        return lines.size() == 3 && lines.subList(0, 2).equals(List.of(AT_START, "restore"))
                ? Optional.of(new Request(lines.get(0), lines.get(1), lines.get(2)))
                : Optional.empty();
    }

    /**
     * Performs a restore that was requested while the node was stopped. Call it before the node answers other nodes, which would
     * otherwise form an empty cluster with it. The request stays until it has succeeded.
     */
    void restoreAtStart() throws IOException {
        Request request = startRestore().orElse(null);
        if (request == null) {
            return;
        }
        String result;
        try {
            result = restore(Path.of(request.argument())).orElseThrow();
        } catch (IOException | RuntimeException e) {
            throw new IOException(
                    "failed to restore " + request.argument() + ": " + describe(e)
                            + ". The node retries; to start without the backup, delete " + file,
                    e);
        }
        Files.delete(file);
        Disk.REAL.force(file.toAbsolutePath().getParent());
        open = request;
        finish("done", result);
    }

    private static String describe(Exception failure) {
        return failure instanceof IllegalStateException ? failure.getMessage() : failure.toString();
    }

    private Request take() throws IOException {
        boolean old =
                System.currentTimeMillis() - Files.getLastModifiedTime(file).toMillis() > OLDEST.toMillis();
        List<String> lines = Files.readAllLines(file);
        Files.delete(file);
        if (lines.size() != 3 || (old && !lines.get(0).equals(AT_START))) {
            LOG.warn("Discarded operator request {}: it is corrupt or older than one minute", file);
            return null;
        }
        LOG.info("Operator request received: {} {}", lines.get(1), lines.get(2));
        return new Request(lines.get(0), lines.get(1), lines.get(2));
    }

    private void finish(String outcome, String text) {
        Request finished = open;
        open = null;
        LOG.info("Operator request {}: {}", outcome, text);
        if (finished == null) {
            return;
        }
        try {
            Path written = answer.resolveSibling("cluster.answer.tmp");
            Files.write(written, List.of(finished.number(), outcome, text));
            Files.move(written, answer, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            LOG.error("Failed to respond to the operator request: {}", e.toString());
        }
    }

    private Optional<String> carryOut() throws IOException {
        return switch (open.verb()) {
            case "backup" -> backup(Path.of(open.argument()));
            case "recover" -> view.get().repair() == null ? Optional.of(recover()) : salvage(view.get());
            case "restore" -> restore(Path.of(open.argument()));
            default -> throw new IllegalStateException("this release does not support the command " + open.verb());
        };
    }

    private RaftNode running() {
        RaftNode server = view.get().server();
        if (server == null || !server.isAlive()) {
            throw new IllegalStateException(
                    "the Raft server of this node is not running; see the node's log for the cause");
        }
        return server;
    }

    private Optional<String> backup(Path target) throws IOException {
        RaftNode server = running();
        // a busy cluster has always applied more by the time that a snapshot is written
        if (!server.hasSnapshotAt(backupIndex)) {
            if (server.failedSnapshots() > failedSnapshots) {
                throw new IllegalStateException(
                        "the node cannot write a Raft snapshot; check the free space of storage.dir");
            }
            server.snapshot();
            return Optional.empty();
        }
        long index = server.copySnapshot(target);
        return Optional.of("backup of the state at log entry " + index + " written to " + target + ", its checksum to "
                + target + ".md5; keep both files together, and store them securely: the backup contains the secrets"
                + " of the cluster configuration");
    }

    private String recover() throws IOException {
        RaftNode server = running();
        Identity identity = view.get().identity();
        Path storage = view.get().settings().storage();
        if (server.leader() != 0) {
            throw new IllegalStateException("the cluster is available and node " + server.leader()
                    + " is its leader; remove lost nodes from raft_peer_addrs instead");
        }
        RaftNode.Peer self = server.own()
                .orElseThrow(() -> new IllegalStateException(
                        "the Raft log in storage.dir has never listed this node as a member of the cluster"));
        TermIndex last = server.lastEntry();
        Identity sole = soleMember(identity);
        changer.change(sole, true, () -> GroupFolder.copy(storage, identity.cluster(), sole, self, last));
        return recovered(sole, "all the data from its disk");
    }

    /** Recovers from damaged storage, once it is clear that no leader can repair it. */
    private Optional<String> salvage(View node) throws IOException {
        if (!node.repair().isBlocked()) {
            return Optional.empty();
        }
        Identity sole = soleMember(node.identity());
        String address = node.settings().raftAddress(sole.cluster(), sole.nodeId());
        AtomicLong last = new AtomicLong();
        changer.change(
                sole,
                false,
                () -> last.set(GroupFolder.salvage(
                        node.settings().storage(), node.identity().cluster(), sole, address)));
        return Optional.of(recovered(sole, "its damaged Raft log up to entry " + last));
    }

    private static Identity soleMember(Identity identity) {
        return identity.in(UUID.randomUUID(), Map.of(identity.nodeId(), identity.diskId()));
    }

    private static String recovered(Identity sole, String data) {
        return "node " + sole.nodeId() + " is now the only member of cluster " + sole.cluster() + ", with " + data
                + "; empty storage.dir on the other nodes before you start them, so that they rejoin. Publishers to sessions that"
                + " were stored only on other nodes stay blocked until one of those returns. If their data is lost, run"
                + " `rmqttd shell giveup NODE...` with their ids";
    }

    private Optional<String> restore(Path backup) throws IOException {
        Identity identity = view.get().identity();
        RaftNode server = view.get().server();
        Path storage = view.get().settings().storage();
        if (identity == null) {
            return Optional.empty();
        }
        if (identity.cluster() != null && (server == null || server.members().size() != 1)) {
            throw new IllegalStateException("this node belongs to cluster " + identity.cluster()
                    + ", which has other members; stop all nodes, empty their storage.dir, and start only this node");
        }
        Set<Long> others = new TreeSet<>();
        Identity sole = soleMember(identity);
        if (Files.isDirectory(backup)) {
            String address = view.get().settings().raftAddress(sole.cluster(), sole.nodeId());
            changer.change(sole, false, () -> GroupFolder.seedFromCopy(storage, backup, sole, address));
        } else {
            changer.change(sole, false, () -> others.addAll(GroupFolder.seed(storage, sole, backup, machine)));
        }
        return Optional.of("node " + identity.nodeId() + " is now the only member of cluster " + sole.cluster()
                + ", restored from " + backup + "; start the other nodes with an empty storage.dir, so that they rejoin"
                + (others.isEmpty() ? "" : ". They need their previous ids: " + others));
    }
}
