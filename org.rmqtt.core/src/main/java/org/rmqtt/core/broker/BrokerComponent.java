package org.rmqtt.core.broker;

import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.osgi.service.metatype.annotations.Option;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.connection.ConnectionGate;
import org.rmqtt.api.connection.SessionLoops;
import org.rmqtt.core.cluster.ReplicatedSettings;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.plugin.EventsHolder;
import org.rmqtt.core.plugin.HooksHolder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the broker of this node and offers its services. It waits for its configuration, which names the node. */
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
                        why = "RMQTT does not use it either"),
                @MoreKeys.NoEffect(
                        names = {
                            "busy.check_enable",
                            "busy.update_interval",
                            "busy.loadavg",
                            "busy.cpuloadavg",
                            "busy.handshaking"
                        },
                        why = "overload is handled by listener limits, bounded queues and backpressure")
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
    }

    private final NettyLoops loops;
    private final Broker broker;
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();

    /** Starts the loops and the broker, then offers the services. */
    @Activate
    public BrokerComponent(BundleContext context, Map<String, Object> properties) {
        Config config = new Settings("org.rmqtt.node").as(Config.class, properties);
        loops = new NettyLoops(config.loops(), config.io());
        broker = new Broker(SystemEnvironment.INSTANCE, config.id(), loops);
        loops.gather(loop -> {
            Counters.Page counters = broker.counters().page(loop);
            return counters.get(Counter.PUBLISHED_CUSTOM) + counters.get(Counter.ACKED_CUSTOM);
        });
        NodeRuntime runtime = new NodeRuntime(broker);
        offer(context, StateMachine.class, broker.cluster().stateMachine());
        offer(context, Broadcast.class, broker.broadcast());
        offer(context, SessionLoops.class, loops);
        offer(context, ConnectionGate.class, broker.gate());
        offer(context, AccessControl.class, broker.gate().access());
        offer(context, BrokerRuntime.class, runtime);
        offer(context, SettingsLog.class, new ReplicatedSettings(broker.cluster()));
        offer(context, HooksHolder.class, broker::hooks);
        offer(context, EventsHolder.class, broker::events);
        offer(context, BrokerHolder.class, () -> broker);
        LOG.info(
                "Node {} started with {} session loops on {}",
                config.id(),
                loops.all().size(),
                loops.mechanism());
    }

    private <T> void offer(BundleContext context, Class<T> type, T service) {
        registrations.add(context.registerService(type, service, new Hashtable<>()));
    }

    /** Keeps the broker running when the configuration changes; all its keys are read at start only. */
    @Modified
    void modified() {
        LOG.warn("Changes to org.rmqtt.node take effect after the node is restarted");
    }

    @Deactivate
    void deactivate() {
        registrations.forEach(ServiceRegistration::unregister);
        broker.close();
        loops.close();
        LOG.info("Node {} stopped", broker.services().node().id());
    }
}
