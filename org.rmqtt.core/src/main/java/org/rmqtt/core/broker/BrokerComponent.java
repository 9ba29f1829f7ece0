package org.rmqtt.core.broker;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.osgi.service.metatype.annotations.Option;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.ScopeLog;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.connection.ConnectionGate;
import org.rmqtt.api.connection.SessionLoops;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.core.client.BusyCheck;
import org.rmqtt.core.cluster.Finalizer;
import org.rmqtt.core.cluster.ReplicatedScopes;
import org.rmqtt.core.cluster.ReplicatedSettings;
import org.rmqtt.core.env.ClusterClock;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.core.loop.ProcessLoad;
import org.rmqtt.core.loop.StartupHeapGuard;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.plugin.EventsHolder;
import org.rmqtt.core.plugin.HooksHolder;
import org.rmqtt.core.plugin.LoopWatchdog;
import org.rmqtt.core.session.PersistentDrops;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the broker of this node and offers its services. It waits for the topic tree, and for its configuration. */
@Component(
        name = "org.rmqtt.node",
        service = {},
        immediate = true,
        configurationPid = "org.rmqtt.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = BrokerComponent.Config.class)
public final class BrokerComponent {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerComponent.class);

    /** The settings of the node; RMQTT's section {@code node}. */
    @ObjectClassDefinition(name = "RMQTT node", description = "The identity of this node and its threading.")
    @MoreKeys(
            withoutEffect = {
                @MoreKeys.NoEffect(
                        names = {"cookie"},
                        why = "RMQTT does not use it either")
            })
    @interface Config {
        /** The node id. */
        @AttributeDefinition(
                name = "Node id",
                description = "The id of this node, unique in the cluster. It also names the data directory. The"
                        + " file may set 0 if `--id` or `RMQTT_NODE_ID` supplies the id. With `\"auto\"`, the node"
                        + " generates an id and persists it in its data directory.")
        @Takes(from = "1", to = "2147483647", change = "start")
        int id() default 1;

        /** The availability zone. */
        @AttributeDefinition(
                name = "Zone",
                description = "The availability zone of this node. A Raft cluster puts the replicas of each session,"
                        + " and its voters, into different zones.")
        @Takes(pattern = "[A-Za-z0-9._-]{0,63}", expected = "at most 63 letters, digits, dots, hyphens and underscores")
        String zone() default "";

        /** When an update is finalized. */
        @AttributeDefinition(
                name = "Finalize an update after",
                description = "An update is finalized when every member has run the new release for this long. Until"
                        + " then it can be rolled back. Downtime does not count."
                        + " A change restarts the count, and leaves at least an hour.")
        @Takes(value = Takes.Form.DURATION, from = "0s", to = "3650d")
        String finalize__after() default Finalizer.DEFAULT_DELAY;

        /** When a disk counts as slow. */
        @AttributeDefinition(
                name = "Slow disk latency",
                description = "A disk is slow while its last write, or an outstanding operation, has taken longer. A"
                        + " large write may take one more second for each 128 KB.")
        @Takes(value = Takes.Form.DURATION, from = "10ms", to = "1h")
        String disk__slow__latency() default "1s";

        /** When a slow disk counts as failed. */
        @AttributeDefinition(
                name = "Disk timeout",
                description = "A disk has failed when it has been slow or stalled for this long in total, within a"
                        + " window three times as long. It raises an alarm, and its node withdraws from a Raft cluster"
                        + " that can do without it. 0 turns this off.")
        @Takes(value = Takes.Form.DURATION, from = "0s", to = "1h")
        String disk__timeout() default "10s";

        /** How many loops. */
        @AttributeDefinition(
                name = "Session loops",
                description = "The number of event loop threads that serve connections and sessions. 0 means one"
                        + " per processor.")
        @Takes(from = "0", to = "64", change = "start")
        int loops() default 0;

        /** The I/O mechanism. */
        @AttributeDefinition(
                name = "I/O mechanism",
                description = "The network I/O mechanism. `auto` uses epoll where it is available, otherwise nio."
                        + " `io_uring` supports only one session loop: if `node.loops` asks for more, the broker"
                        + " logs a warning and starts one.",
                options = {
                    @Option(label = "auto", value = "auto"),
                    @Option(label = "epoll", value = "epoll"),
                    @Option(label = "io_uring", value = "io_uring"),
                    @Option(label = "nio", value = "nio")
                })
        @Takes(
                words = {"auto", "epoll", "io_uring", "nio"},
                change = "start")
        String io() default "auto";

        /** The deadline of asynchronous hooks. */
        @AttributeDefinition(
                name = "Hook timeout",
                description =
                        "How long the broker waits for an asynchronous result of a plug-in. A timeout counts as an"
                                + " error of the plug-in, so authentication and authorization fail closed.")
        @Takes(value = Takes.Form.DURATION, from = "1s", to = "1d")
        String hook__timeout() default "30s";

        /** Whether overload slows new connections. */
        @AttributeDefinition(
                name = "Slow down connections when busy",
                description = "Whether a busy node slows down new connections, so that connected clients keep their"
                        + " CPU time. A listener that is processing 32 CONNECT packets then lets further ones"
                        + " wait. No client is refused.")
        @Takes
        boolean busy_check__enable() default true;

        /** How often the load is sampled. */
        @AttributeDefinition(name = "Busy sampling interval", description = "How often the load is sampled.")
        @Takes(value = Takes.Form.DURATION, from = "100ms", to = "1h")
        String busy_update__interval() default "2s";

        /** The load average of a busy machine. */
        @AttributeDefinition(
                name = "Busy load average",
                description = "The node is busy while the machine's 1-minute load average is above this. Linux only.")
        @Takes(from = "0", to = "100000")
        double busy_loadavg() default 80;

        /** The CPU usage of a busy process. */
        @AttributeDefinition(
                name = "Busy CPU usage",
                description = "The node is busy while its process uses more than this percentage of its processors.")
        @Takes(from = "0", to = "100")
        double busy_cpuloadavg() default 90;

        /** The handshakes of a busy listener. */
        @AttributeDefinition(
                name = "Busy handshakes",
                description = "A listener with this many handshakes in progress slows down, whatever the load. 0 means"
                        + " no threshold.")
        @Takes(from = "0")
        int busy_handshaking() default 0;
    }

    private final SystemEnvironment system = new SystemEnvironment();
    private final NettyLoops loops;
    private final Broker broker;
    private final ClockFile clockFile;
    private final PersistentDrops drops;
    private final IndexRebuilder rebuilder;
    private final BusyCheck busy;
    private final RuntimeService runtime;
    private final ExecutorService watchdog;
    private final ExecutorService levelWriter;
    private final List<Object> startKeys;
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();

    /** Starts the loops and the broker, then offers the services. */
    @Activate
    public BrokerComponent(
            BundleContext context, Map<String, Object> properties, @Reference TopicIndexBinding indexes) {
        Config config = new Settings("org.rmqtt.node").as(Config.class, properties);
        if (!Host.isRmqttd(context)) {
            // Netty reads it once. Its JFR listener would keep the class loaders of uninstalled bundles alive.
            System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        }
        loops = new NettyLoops(config.loops(), config.io());
        Path dataDir = Host.dataDirectory(context);
        ClusterClock clock = new ClusterClock(system, BrokerTime.clock());
        clockFile = new ClockFile(dataDir, clock);
        levelWriter = clock.newExecutor("rmqtt-level", 1);
        LevelFile level = new LevelFile(dataDir, levelWriter, clock.systemMillis());
        if (level.isClockFileValid()) {
            clockFile.read().ifPresent(clock::restore);
        }
        broker = new Broker(clock, config.id(), loops, indexes.latest());
        broker.persistClockTo(clockFile::persist);
        drops = new PersistentDrops(clock, broker.registry(), dataDir);
        drops.start();
        rebuilder = new IndexRebuilder(broker);
        indexes.listen(rebuilder::use);
        StartupHeapGuard.start(broker::isStarting, broker.journal().storeSize());
        startKeys = startKeys(config);
        busy = new BusyCheck(broker.env(), thresholds(config), ProcessLoad::cpuNanos, ProcessLoad::loadAverage);
        broker.gate().setBusyCheck(busy);
        loops.gather(loop -> {
            Counters.Page counters = broker.counters().page(loop);
            return counters.get(Counter.PUBLISHED_CUSTOM) + counters.get(Counter.ACKED_CUSTOM);
        });
        broker.hooks().monitor().findBundlesWith(BrokerComponent::bundleOf);
        configure(config);
        broker.cluster().finalizer().start(level);
        broker.cluster().useMarks(new MembershipFiles(dataDir, levelWriter));
        ConnectionNumberFile numbers = new ConnectionNumberFile(dataDir, levelWriter);
        broker.connectionNumbers().restore(numbers.read(), numbers::write);
        watchdog = new LoopWatchdog(broker.hooks().monitor(), loops.turnEnds(), ProcessLoad::cpuNanos).start();
        runtime = new RuntimeService(context, new NodeRuntime(broker));
        offer(context, StateMachine.class, broker.cluster().stateMachine());
        offer(context, Broadcast.class, broker.broadcast());
        offer(context, SessionLoops.class, loops);
        offer(context, ConnectionGate.class, broker.gate());
        offer(context, AccessControl.class, broker.gate().access());
        if (Host.isRmqttd(context)) {
            // it starts the plug-ins after the recovery itself, and its consoles report on that recovery
            runtime.register();
        }
        offer(context, RuntimeService.class, runtime);
        offer(
                context,
                SettingsLog.class,
                new ReplicatedSettings(
                        broker.env(),
                        broker.cluster(),
                        broker.cluster().stateMachine(),
                        broker.node().operations()));
        offer(
                context,
                ScopeLog.class,
                new ReplicatedScopes(
                        broker.env(),
                        broker.cluster()::isMember,
                        broker.cluster().stateMachine(),
                        broker.node().operations()));
        offer(context, AlarmSource.class, broker.cluster().finalizer());
        offer(context, HooksHolder.class, broker::hooks);
        offer(context, EventsHolder.class, broker::events);
        offer(context, BrokerHolder.class, () -> broker);
        LOG.info(
                "Node {} started with {} session loops on {}",
                config.id(),
                loops.all().size(),
                loops.mechanism());
    }

    private void configure(Config config) {
        broker.cluster()
                .disks()
                .configure(
                        ConfigValues.parseDuration(config.disk__slow__latency()),
                        ConfigValues.parseDuration(config.disk__timeout()));
        broker.hooks().monitor().setTimeout(ConfigValues.parseDuration(config.hook__timeout()));
        broker.cluster().zone().set(config.zone());
        broker.cluster().finalizer().setDelay(ConfigValues.parseDuration(config.finalize__after()));
    }

    private <T> void offer(BundleContext context, Class<T> type, T service) {
        registrations.add(context.registerService(type, service, new Hashtable<>()));
    }

    private static String bundleOf(Class<?> type) {
        Bundle bundle = FrameworkUtil.getBundle(type);
        return bundle == null || bundle.getSymbolicName() == null ? type.getName() : bundle.getSymbolicName();
    }

    private static List<Object> startKeys(Config config) {
        return List.of(config.id(), config.loops(), config.io());
    }

    private static BusyCheck.Thresholds thresholds(Config config) {
        return new BusyCheck.Thresholds(
                config.busy_check__enable(),
                ConfigValues.parseDuration(config.busy_update__interval()),
                config.busy_loadavg(),
                config.busy_cpuloadavg(),
                config.busy_handshaking());
    }

    /** The id, the loops and the I/O mechanism are read at start only. */
    @Modified
    void modified(Map<String, Object> properties) {
        try {
            Config config = new Settings("org.rmqtt.node").as(Config.class, properties);
            busy.configure(thresholds(config));
            configure(config);
            if (!startKeys(config).equals(startKeys)) {
                LOG.warn("Changes to org.rmqtt.node take effect after the node is restarted");
            }
        } catch (IllegalArgumentException e) {
            LOG.error("Invalid node settings; the previous ones remain in effect: {}", e.getMessage());
        }
    }

    @Deactivate
    void deactivate() {
        runtime.close();
        registrations.forEach(ServiceRegistration::unregister);
        rebuilder.close();
        broker.close();
        drops.close();
        clockFile.close();
        watchdog.shutdown();
        levelWriter.shutdown();
        loops.close();
        system.stopTimer();
        LOG.info("Node {} stopped", broker.services().node().id());
    }
}
