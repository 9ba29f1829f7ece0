package org.rmqtt.core.broker;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.connection.ConnectionGate;
import org.rmqtt.api.connection.SessionLoops;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.api.topic.TopicIndexes;
import org.rmqtt.core.cluster.Finalizer;
import org.rmqtt.core.env.ClusterClock;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.core.loop.ProcessLoad;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.plugin.EventsHolder;
import org.rmqtt.core.plugin.HooksHolder;
import org.rmqtt.core.plugin.LoopWatchdog;
import org.rmqtt.core.session.PersistentDrops;

/** The core without the framework, for a program that has the broker as a library. */
public final class PlainBroker implements AutoCloseable {
    /** The brokers of a process share its clock. */
    private static final Set<PlainBroker> RUNNING = ConcurrentHashMap.newKeySet();

    private final ClusterClock clock = new ClusterClock(SystemEnvironment.INSTANCE, BrokerTime.clock());
    private final NettyLoops loops;
    private final Broker broker;
    private final ExecutorService watchdog;
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private Journal journal;
    private ClockFile clockFile;
    private LevelFile levelFile;
    private PersistentDrops drops;

    /** A node that takes no clients before {@link #begin}. */
    public PlainBroker(int loopCount, TopicIndexes indexes) {
        loops = new NettyLoops(loopCount, "nio");
        broker = new Broker(clock, 1, loops, indexes);
        broker.keptRetained().setWanted(true);
        watchdog = new LoopWatchdog(broker.hooks().monitor(), loops.turnEnds(), ProcessLoad::cpuNanos).start();
    }

    /**
     * Adds hooks, or a listener of events.
     *
     * @throws IllegalArgumentException if it is neither
     */
    public void add(Object plugin) {
        boolean isHook = broker.hooks().append(plugin);
        if (plugin instanceof BrokerListener listener) {
            broker.events().append(listener);
        } else if (!isHook) {
            throw new IllegalArgumentException(
                    plugin.getClass().getName() + " does not implement any plug-in interface");
        }
    }

    /** The services that the core's components and shipped plug-ins reference, by interface. */
    public Map<Class<?>, Object> services() {
        return Map.of(
                BrokerRuntime.class,
                runtime(),
                AccessControl.class,
                broker.gate().access(),
                TopicIndexes.class,
                broker.routingTables().indexes(),
                HooksHolder.class,
                (HooksHolder) broker::hooks,
                EventsHolder.class,
                (EventsHolder) broker::events,
                BrokerHolder.class,
                (BrokerHolder) () -> broker);
    }

    /** Recovers the sessions and retained messages of a journal, and persists them there from now on. */
    public void recover(Journal storage) throws IOException {
        broker.journal().use(storage);
        journal = storage;
    }

    /**
     * Reads the level, the broker time and the drop records from a directory, before anything is recovered. The time is not restored while another broker
     * uses the clock. Nothing is written before {@link #begin}, when the storage has created and locked its directory.
     */
    public void restoreClock(Path directory) {
        clockFile = new ClockFile(directory, clock);
        drops = new PersistentDrops(clock, broker.registry(), directory);
        Executor writer = task -> {
            var unused = begun.thenRunAsync(task, clockFile.writer());
        };
        levelFile = new LevelFile(directory, writer, clock.systemMillis());
        if (RUNNING.isEmpty() && levelFile.isClockFileValid()) {
            clockFile.read().ifPresent(clock::restore);
        }
        RUNNING.add(this);
    }

    /** Subscribes the feeds that are open, and returns the entry point for connections. */
    public ConnectionGate begin() {
        RUNNING.add(this);
        if (clockFile != null) {
            begun.complete(null);
            drops.start();
            // first, because raising the level makes the file count
            broker.persistClockTo(clockFile::persist);
            broker.cluster().finalizer().setDelay(ConfigValues.parseDuration(Finalizer.DEFAULT_DELAY));
            broker.cluster().finalizer().start(levelFile);
            broker.cluster().finalizer().begin();
        }
        broker.feeds().begin();
        return broker.gate();
    }

    /** The threads of connections and sessions. */
    public SessionLoops loops() {
        return loops;
    }

    /** What plug-ins see of the broker. */
    public BrokerRuntime runtime() {
        return new NodeRuntime(broker);
    }

    /** Disconnects the clients and lets listeners report that; before plug-ins are stopped. */
    public void beginShutdown() {
        broker.beginShutdown();
    }

    @Override
    public void close() {
        if (journal != null) {
            broker.closeClients(ReasonCode.SERVER_SHUTTING_DOWN);
            broker.journal().leave(journal);
        }
        broker.close();
        if (clockFile != null) {
            drops.close();
            clockFile.close();
        }
        RUNNING.remove(this);
        watchdog.shutdown();
        loops.close();
    }
}
