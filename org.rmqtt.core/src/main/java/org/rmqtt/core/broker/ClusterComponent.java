package org.rmqtt.core.broker;

import static org.rmqtt.api.config.ConfigValues.parseDuration;

import java.time.Duration;
import java.util.Map;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.core.cluster.Cluster;
import org.rmqtt.core.cluster.ClusterSettings;
import org.rmqtt.core.feed.Feeds;
import org.rmqtt.core.peer.PeerSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binds the running broker to a log and a network of a cluster as they come and go. The keys are those of the cluster
 * plug-in that concern the core; its form in the console is the plug-in's.
 */
@Component(
        name = "org.rmqtt.core.cluster",
        service = {},
        immediate = true,
        configurationPid = "org.rmqtt.cluster.raft")
public final class ClusterComponent {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterComponent.class);
    private static final String PLUGIN = "rmqtt-cluster-raft";

    /** Keys of rmqtt-cluster-raft.toml. */
    @interface Config {
        /** After how much silence a node is down. */
        @Takes(value = Takes.Form.DURATION, from = "500ms", to = "1h")
        String node__down__timeout() default "5s";

        /** What becomes of clients without a quorum. */
        @Takes(words = {"keep", "close"})
        String on__isolation() default "keep";

        /** How long CONNECT waits for a session of another node. */
        @Takes(value = Takes.Form.DURATION, from = "1ms", to = "1h")
        String try__lock__timeout() default "10s";

        /** When SUBACK is sent. */
        @Takes(words = {"local", "all"})
        String subscribe__ack() default "local";

        /** How long SUBACK waits at most. */
        @Takes(value = Takes.Form.DURATION, from = "100ms", to = "10m")
        String raft_grpc__timeout() default "6s";

        /** Items of a frame. */
        @Takes(from = "1", to = "65535")
        int node__grpc__batch__size() default 128;

        /** Frames under way. */
        @Takes(from = "1", to = "65535")
        int node__grpc__client__concurrency__limit() default 128;
    }

    private final Cluster cluster;
    private final Feeds feeds;
    private final BundleContext context;
    private final SynchronousBundleListener ending = this::onBundle;

    /** Applies the settings to the running broker; the services are bound afterwards. */
    @Activate
    public ClusterComponent(@Reference BrokerHolder holder, BundleContext context, Map<String, Object> properties) {
        this.cluster = holder.broker().cluster();
        this.feeds = holder.broker().feeds();
        this.context = context;
        modified(properties);
        context.addBundleListener(ending);
    }

    /** The framework says that it stops before any bundle does, and so before listeners close their connections. */
    private void onBundle(BundleEvent event) {
        if (event.getBundle().getBundleId() == 0 && event.getType() == BundleEvent.STOPPING) {
            cluster.finish();
        }
    }

    @Deactivate
    void deactivate() {
        context.removeBundleListener(ending);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            Config config = new Settings("org.rmqtt.cluster.raft").as(Config.class, properties);
            Duration down = parseDuration(config.node__down__timeout());
            cluster.configure(new ClusterSettings(
                    down,
                    config.on__isolation().equals("close"),
                    config.subscribe__ack().equals("all"),
                    parseDuration(config.raft_grpc__timeout()),
                    parseDuration(config.try__lock__timeout()),
                    new PeerSettings(
                            config.node__grpc__batch__size(),
                            config.node__grpc__client__concurrency__limit(),
                            down.toNanos())));
        } catch (IllegalArgumentException e) {
            LOG.error("the settings of the cluster stay as they were: {}", e.getMessage());
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addReadiness(Readiness plugin) {
        if (plugin.plugin().equals(PLUGIN)) {
            cluster.explainMissingLog(plugin::trouble);
        }
    }

    /** The cluster plug-in stops, perhaps without ever having had a network: nobody waits for it any more. */
    void removeReadiness(Readiness plugin) {
        if (plugin.plugin().equals(PLUGIN)) {
            cluster.explainMissingLog(() -> "");
            cluster.waitForCluster(false);
        }
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            target = "(!(" + Broadcast.NETWORK + "=*))")
    void setNetwork(PeerNetwork network) {
        cluster.setNetwork(network);
    }

    void unsetNetwork(PeerNetwork network) {
        cluster.setNetwork(null);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void setLog(CommandLog log) {
        cluster.setLog(log);
    }

    /** The log works until this returns. */
    void unsetLog(CommandLog log) {
        if (context.getBundle(0).getState() == Bundle.STOPPING) {
            cluster.unsetLog(log, true);
        } else {
            feeds.leave(() -> cluster.unsetLog(log, false));
        }
    }
}
