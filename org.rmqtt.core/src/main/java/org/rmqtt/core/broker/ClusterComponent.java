package org.rmqtt.core.broker;

import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.cluster.ClusterTerms;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.core.cluster.Cluster;
import org.rmqtt.core.cluster.ClusterSettings;
import org.rmqtt.core.cluster.peer.PeerSettings;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;

/** Binds the running broker to the terms, the log and the network of a cluster as they come and go. */
@Component(
        name = "org.rmqtt.core.cluster",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class ClusterComponent {
    private final Broker broker;
    private final Cluster cluster;
    private final LogBinding logs;
    private final BundleContext context;
    private final SynchronousBundleListener ending = this::onBundle;
    private volatile PeerNetwork network;

    /** The services are bound afterwards. */
    @Activate
    public ClusterComponent(@Reference BrokerHolder holder, BundleContext context) {
        this.broker = holder.broker();
        this.cluster = broker.cluster();
        this.logs = new LogBinding(broker.env(), cluster, broker.feeds());
        this.context = context;
        context.addBundleListener(ending);
    }

    /** The framework says that it stops before any bundle does, and so before listeners close their connections. */
    private void onBundle(BundleEvent event) {
        if (event.getBundle().getBundleId() == 0 && event.getType() == BundleEvent.STOPPING) {
            broker.beginShutdown();
        }
    }

    @Deactivate
    void deactivate() {
        context.removeBundleListener(ending);
        logs.cancelWatch();
    }

    /** References are bound in the order of their names, so the terms come before the log and the network. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addClusterTerms(ClusterTerms terms) {
        logs.setTerms(terms);
        cluster.configure(new ClusterSettings(
                terms.downTimeout(),
                terms.closesOnIsolation(),
                terms.subscribeWaitsForAll(),
                terms.subscribeLimit(),
                terms.handoverLimit(),
                new PeerSettings(
                        terms.batchSize(),
                        terms.framesUnderWay(),
                        terms.downTimeout().toNanos(),
                        terms.bulkRate(),
                        terms.backfillRate()),
                new ReplicaPolicy(terms.replicas(), terms.minReplicas()),
                terms.drainsOnStop()));
    }

    void removeClusterTerms(ClusterTerms terms) {
        // they hold until others come
    }

    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            target = "(" + ClusterTerms.READINESS + "=*)")
    void addReadiness(Readiness plugin) {
        logs.pluginStarts();
        cluster.explainMissingLog(plugin::trouble);
    }

    void removeReadiness(Readiness plugin) {
        cluster.explainMissingLog(() -> "");
        if (!CoreBundle.isStopping(context)) {
            logs.pluginStops(plugin, network);
        }
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            target = "(!(" + Broadcast.NETWORK + "=*))")
    void setNetwork(PeerNetwork newNetwork) {
        network = newNetwork;
        cluster.setNetwork(newNetwork);
    }

    void unsetNetwork(PeerNetwork oldNetwork) {
        network = null;
        cluster.setNetwork(null);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void setLog(CommandLog log) {
        logs.bind(log);
    }

    /** The log works until this returns. */
    void unsetLog(CommandLog log) {
        if (CoreBundle.isStopping(context)) {
            cluster.unsetLog(log, true);
        } else {
            logs.unbind(log, network);
        }
    }
}
