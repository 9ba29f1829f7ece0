package org.rmqtt.simulator.world;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.time.SteadyClock;
import org.rmqtt.core.broker.Broker;
import org.rmqtt.core.cluster.LevelStore;
import org.rmqtt.core.cluster.MembershipMarks;
import org.rmqtt.core.env.ClockCheckpoint;
import org.rmqtt.core.env.ClusterClock;
import org.rmqtt.core.recovery.JournalSupervisor;
import org.rmqtt.session.storage.disk.DiskJournal;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.state.BrokerState;
import org.rmqtt.topic.tree.TopicTrees;

/** A machine with a disk, and the real broker that runs on it. Its methods do what the framework and the operator do. */
public final class SimNode {
    private static final long BOOT_TIMEOUT_MILLIS = 10_000;

    private final SimCluster cluster;
    private final long id;
    private final SimDisk disk;
    private final Dice dice;
    private int starts;
    private long quotaBytes;
    private Supplier<Journal> journals = this::diskJournal;
    private boolean isStorageEnabled = true;
    private Runnable beforeEnd = () -> {};
    private Runnable onBoot = () -> {};
    private String zone = "";
    private LevelStore level = LevelStore.NONE;
    private int rollbackLevel = BrokerState.ROLLBACK_LEVEL;
    private Duration finalizeAfter = Duration.ZERO;
    private long connectionNumberLimit;
    private final MembershipMarks marks = MembershipMarks.inMemory();

    /** When the node last had its storage plug-in unloaded, in milliseconds; -1 if it never had. */
    private long lastWithoutStorage = -1;

    /** How far the machine's clock is ahead of the true time. */
    private long clockErrorMillis;

    /** The content of the file {@code clock}; null if there is none. */
    private ClockCheckpoint checkpoint;

    /** Null while no process runs. */
    private Life life;

    /** One process. */
    private final class Life {
        final SimProcess process =
                new SimProcess(cluster.scheduler(), "node" + id + "." + ++starts, dice.between(1, 3));

        /** Binds and unbinds services, as the framework's threads do. */
        final SimExecutor framework = process.newThread("framework");

        final List<SimConnection> connections = new ArrayList<>();
        ClusterClock clock;
        Broker broker;
        JournalSupervisor storage;
        Journal journal;
        SimNetwork.Port port;
        SimLog.Server server;
        boolean listens;
        boolean isChanging;
        boolean isEnding;
        boolean hasJoined;
        boolean isStorageStopped;
        int pauses;

        void boot(boolean isStandalone) {
            long salt = dice.next();
            process.setBatchLimits(standard -> cluster.settings().limits().batchLimit(standard, salt));
            clock = new ClusterClock(
                    process, new SteadyClock(process::currentTimeMillis, process::nanoTime, process::suspendedMillis));
            Optional.ofNullable(checkpoint).ifPresent(clock::restore);
            broker = new Broker(clock, id, process, new TopicTrees());
            broker.persistClockTo(latest -> checkpoint = latest);
            broker.memory().setLimit(cluster.settings().memoryBytes());
            broker.connectionNumbers().restore(connectionNumberLimit, limit -> connectionNumberLimit = limit);
            cluster.onNewBroker(SimNode.this);
            broker.cluster().useMarks(marks);
            broker.cluster().zone().set(zone);
            broker.cluster()
                    .disks()
                    .configure(
                            Duration.ofSeconds(1),
                            cluster.settings().downTimeout().multipliedBy(2));
            broker.cluster().finalizer().setDelay(finalizeAfter);
            broker.cluster().finalizer().start(level, rollbackLevel);
            storage = new JournalSupervisor(
                    broker.journal(), broker.nodeDelivery().journal(), framework);
            broker.journal()
                    .restartRequest()
                    .thenRunAsync(() -> shutDown(() -> start(isStandalone && !hasJoined)), framework);
            if (isStorageEnabled) {
                attachJournal();
            }
            onBoot.run();
            if (isStandalone) {
                afterRecovery(this::listen);
                return;
            }
            broker.cluster().configure(cluster.settings().cluster());
            startPlugin(0);
            server.whenInUse().thenRunAsync(this::listen, framework);
            framework.schedule(
                    () -> afterRecovery(() -> {
                        if (!listens) {
                            broker.cluster().waitForCluster(true);
                            listen();
                        }
                    }),
                    BOOT_TIMEOUT_MILLIS,
                    TimeUnit.MILLISECONDS);
        }

        private void afterRecovery(Runnable action) {
            (isStorageEnabled ? storage.opened() : CompletableFuture.completedFuture(null)).thenRun(() -> {
                if (!isEnding) {
                    action.run();
                }
            });
        }

        void shutDown(Runnable afterwards) {
            if (isEnding) {
                return;
            }
            isEnding = true;
            isChanging = true;
            broker.beginShutdown();
            listens = false;
            if (server != null) {
                broker.cluster().unsetLog(server, true);
                stopPlugin();
            }
            broker.closeClients(ReasonCode.SERVER_SHUTTING_DOWN);
            detachJournal();
            broker.close();
            cluster.scheduler().after(0, () -> {
                if (life == this) {
                    end(true);
                    afterwards.run();
                }
            });
        }

        void listen() {
            if (!listens && !isEnding) {
                broker.begin();
                listens = true;
            }
        }

        void attachJournal() {
            journal = journals.get();
            storage.offer(journal);
            noteStorageBack();
        }

        private void noteStorageBack() {
            lastWithoutStorage = isStorageStopped ? cluster.scheduler().millis() : lastWithoutStorage;
            isStorageStopped = false;
        }

        void stopStorage() {
            isStorageStopped = true;
            storage.setRequired(false);
            detachJournal();
        }

        void detachJournal() {
            storage.withdraw(journal);
            try {
                if (journal instanceof DiskJournal files) {
                    files.close();
                }
            } catch (IOException e) {
                // as after a crash, the next start finds a torn end
                cluster.note("the journal of node " + id + " was not closed: " + e.getMessage());
            }
        }

        void startPlugin(int applied) {
            hasJoined = true;
            port = cluster.network().open(id, process);
            broker.cluster().setNetwork(port);
            server = cluster.log()
                    .start(
                            id,
                            process,
                            broker.cluster().stateMachine(),
                            applied,
                            log -> framework.execute(() -> {
                                if (log == server) {
                                    broker.cluster().setLog(log);
                                }
                            }));
        }

        int stopPlugin() {
            int applied = server.stop();
            server = null;
            port.close(true);
            broker.cluster().setNetwork(null);
            return applied;
        }

        void end(boolean isNoticed) {
            if (life == this) {
                beforeEnd.run();
                life = null;
                noteStorageBack();
                process.kill();
                Optional.ofNullable(server).ifPresent(SimLog.Server::stop);
                Optional.ofNullable(port).ifPresent(open -> open.close(isNoticed));
                connections.forEach(connection -> connection.brokerDied(isNoticed));
            }
        }
    }

    SimNode(SimCluster cluster, long id) {
        this.cluster = cluster;
        this.id = id;
        this.quotaBytes = cluster.settings().journalBytes();
        this.dice = cluster.scheduler().dice().split();
        this.disk = new SimDisk(cluster.scheduler(), cluster.coverage());
    }

    /** The node id. */
    public long id() {
        return id;
    }

    /** Its {@code node.zone}. */
    public String zone() {
        return zone;
    }

    /** Sets {@code node.zone}, also in a running process. */
    public void setZone(String newZone) {
        zone = newZone;
        if (broker() != null) {
            broker().cluster().zone().set(newZone);
        }
    }

    /** From its next start on, the node persists its level here, and has this rollback level and {@code node.finalize_after}. */
    public void useLevelStore(LevelStore store, int newRollbackLevel, Duration delay) {
        rollbackLevel = newRollbackLevel;
        level = store;
        finalizeAfter = delay;
    }

    /** How far the machine's clock is ahead of the true time. */
    public long clockErrorMillis() {
        return clockErrorMillis;
    }

    /** Steps the machine's clock. A running broker persists its new offset at once, and not only within a second. */
    public void stepClock(long millis) {
        clockErrorMillis += millis;
        if (life != null) {
            life.process.setClockOffset(clockErrorMillis);
        }
        if (broker() != null) {
            checkpoint = life.clock.checkpoint();
        }
    }

    /** How far the time of the current broker is ahead of the true time. */
    public long brokerErrorMillis() {
        return brokerMillis() - trueMillis();
    }

    /** Whether the broker's time is ahead of the true time, or would be if a process started now. */
    public boolean isAhead() {
        long offset = checkpoint == null ? 0 : checkpoint.offsetAt(trueMillis() + clockErrorMillis);
        return clockErrorMillis + offset > 0 || (broker() != null && brokerErrorMillis() > 0);
    }

    private long trueMillis() {
        return SimProcess.EPOCH_MILLIS + cluster.scheduler().millis();
    }

    /** The file {@code clock} is lost with the disk. */
    public void loseClockFile() {
        checkpoint = null;
    }

    /** The time of the current broker. */
    public long brokerMillis() {
        return life.clock.currentTimeMillis();
    }

    /** The disk. */
    public SimDisk disk() {
        return disk;
    }

    /** Binds the journals of the current process. */
    public JournalSupervisor storage() {
        return life.storage;
    }

    /** The current process, or null. */
    public SimProcess process() {
        return life == null ? null : life.process;
    }

    /** The current broker; null while there is none. */
    public Broker broker() {
        return life == null ? null : life.broker;
    }

    /** The thread that applies the log; null while there is none. */
    public SimExecutor applier() {
        return life == null || life.server == null ? null : life.server.applier();
    }

    /** Whether it accepts connections, and no operator's action is running. */
    public boolean isReady() {
        return life != null && life.listens && !life.isChanging;
    }

    /** Whether it is ready and part of its cluster, and nothing slows it down. */
    public boolean isHealthy() {
        return isReady()
                && life.process.isRunning()
                && !life.process.hasStalledThread()
                && disk.isHealthy()
                && !isStorageFull()
                && !life.broker.cluster().isWithdrawn()
                && hasJournal()
                && (cluster.settings().isStandalone()
                        || life.broker.cluster().isMember() && cluster.log().isInContact(id));
    }

    /** Sets what runs just before a process ends. */
    public void beforeProcessEnds(Runnable action) {
        beforeEnd = action;
    }

    /** Sets what runs in each process after the journal is recovered, where plug-ins start. */
    public void onBoot(Runnable action) {
        onBoot = action;
    }

    /** Runs an action on the framework's thread, if a process is running. */
    public void onFramework(Runnable action) {
        if (life != null) {
            life.framework.execute(action);
        }
    }

    /** Starts a process unless one is running. */
    public void start() {
        start(cluster.settings().isStandalone());
    }

    /** The same without the cluster plug-in, after the operator has deleted the file {@code cluster-member}. */
    public void startStandalone() {
        var unused = marks.set(MembershipMarks.Mark.MEMBER, false);
        start(true);
    }

    /** The same with that file in place. */
    public void startWithoutPlugin() {
        start(true);
    }

    private void start(boolean isStandalone) {
        if (life == null) {
            Life next = new Life();
            life = next;
            next.process.setClockOffset(clockErrorMillis);
            next.framework.execute(() -> next.boot(isStandalone));
        }
    }

    /** SIGKILL: the operating system keeps what was written, and resets the connections. */
    public void kill() {
        if (life != null) {
            life.end(true);
        }
    }

    /** The machine loses power: unsynced writes are lost, and connections fall silent. */
    public void losePower() {
        if (life != null) {
            life.end(false);
        }
        disk.losePower();
    }

    /** SIGSTOP; returns what continues this process. */
    public Runnable pause() {
        Life paused = life;
        if (paused == null) {
            return () -> {};
        }
        paused.pauses++;
        paused.process.setPaused(true);
        return () -> paused.process.setPaused(--paused.pauses > 0);
    }

    /** SIGTERM: the node leaves gracefully, and its process ends. Does nothing unless the node {@link #isReady}. */
    public void terminate() {
        change(ending -> ending.shutDown(() -> {}));
    }

    /** Whether the node has run with its storage plug-in unloaded at any time since the given one, in milliseconds. */
    public boolean hasRunWithoutStorageSince(long millis) {
        return life != null && life.isStorageStopped || lastWithoutStorage >= millis;
    }

    /** Whether its journal is open. */
    public boolean hasJournal() {
        return broker() != null && broker().nodeDelivery().journal().readable() != null;
    }

    /** The quota of its journal. */
    public long quotaBytes() {
        return quotaBytes;
    }

    /** Sets {@code storage.disk.max_size} of this node alone. It may report a full storage from now on. */
    public void setQuota(long bytes) {
        quotaBytes = bytes;
        cluster.expectFullStorage();
        if (life != null && life.journal instanceof DiskJournal files) {
            files.setMostBytes(bytes);
        }
    }

    /** Whether its storage is full or has failed. */
    public boolean isStorageFull() {
        return life != null && life.storage != null && !life.storage.trouble().isEmpty();
    }

    /** The cluster plug-in is updated in place, which takes so long. */
    public void updatePlugin(long millis) {
        change(current -> {
            if (current.server != null
                    && !current.server.isApplying()
                    && current.broker.cluster().suspendLog(current.server) != null) {
                int applied = current.stopPlugin();
                current.process.await(new CompletableFuture<>(), millis);
                current.startPlugin(applied);
            }
        });
    }

    /** The cluster plug-in is stopped for so long. Unless the node drains, it goes on alone with its connected clients. */
    public void stopPlugin(long millis, boolean drains) {
        change(current -> {
            if (current.server != null && !current.server.isApplying()) {
                current.broker.cluster().unsetLog(current.server, drains);
                current.broker.cluster().waitForCluster(false);
                current.stopPlugin();
                current.process.await(new CompletableFuture<>(), millis);
                current.broker.cluster().stateMachine().reset();
                current.startPlugin(0);
            }
        });
    }

    /** The cluster plug-in is stopped until {@link #startPlugin}. */
    public void stopPlugin() {
        stopPlugin(false);
    }

    /** The same with {@code on_stop = "drain"} or without. */
    public void stopPlugin(boolean drains) {
        change(current -> {
            current.broker.cluster().unsetLog(current.server, drains);
            current.broker.cluster().waitForCluster(false);
            current.stopPlugin();
        });
    }

    /** The cluster plug-in is stopped for an update, until {@link #startPlugin}. */
    public void suspendPlugin() {
        change(current -> {
            current.broker.cluster().suspendLog(current.server);
            current.stopPlugin();
        });
    }

    /** The cluster plug-in's bundle is stopped, and the node drains when the grace period has ended. */
    public void drainAfterGrace(long millis) {
        change(current -> {
            CommandLog absent = current.broker.cluster().suspendLog(current.server);
            current.stopPlugin();
            current.process.await(new CompletableFuture<>(), millis);
            current.broker.cluster().unsetLog(absent, true);
        });
    }

    /** The cluster plug-in is started in a running process, and applies the log from its beginning. */
    public void startPlugin() {
        change(current -> {
            current.broker.cluster().configure(cluster.settings().cluster());
            current.broker.cluster().stateMachine().reset();
            current.startPlugin(0);
        });
    }

    /** The storage bundle is updated, which takes so long. */
    public void updateStorage(long millis) {
        change(current -> {
            current.detachJournal();
            current.process.await(new CompletableFuture<>(), millis);
            current.attachJournal();
        });
    }

    /** The storage bundle is stopped until {@link #startStorage}, but its plug-in stays enabled. */
    public void suspendStorage() {
        change(Life::detachJournal);
    }

    /** The storage plug-in is unloaded for so long, which means memory only. */
    public void restartStorage(long millis) {
        change(current -> {
            current.stopStorage();
            current.process.await(new CompletableFuture<>(), millis);
            current.attachJournal();
        });
    }

    /** The storage plug-in is unloaded until {@link #startStorage}. */
    public void stopStorage() {
        change(Life::stopStorage);
    }

    private Journal diskJournal() {
        return disk.openJournal(
                process(), quotaBytes, cluster.settings().limits().segmentBytes());
    }

    /** From its next start on, the storage plug-in offers this journal instead of the disk. */
    public void useJournal(Supplier<Journal> journal) {
        journals = journal;
    }

    /** Processes start without the storage plug-in until {@link #startStorage}. */
    public void disableStorage() {
        isStorageEnabled = false;
    }

    /** The storage plug-in is started again. */
    public void startStorage() {
        isStorageEnabled = true;
        change(Life::attachJournal);
    }

    private void change(Consumer<Life> action) {
        Life current = life;
        if (isReady()) {
            current.isChanging = true;
            current.framework.execute(() -> {
                if (!current.isEnding) {
                    action.accept(current);
                }
                current.isChanging = !current.listens;
            });
        }
    }

    /** Accepts a connection on a loop, or on any if that is negative; null if no process listens. */
    SimConnection accept(SimClient client, int loop) {
        if (life == null || !life.listens) {
            return null;
        }
        int loops = life.process.all().size();
        SimConnection connection = new SimConnection(
                cluster, client, life.process, life.process.loop(loop < 0 ? dice.below(loops) : loop % loops));
        life.connections.add(connection);
        connection.open(life.broker.gate());
        return connection;
    }
}
