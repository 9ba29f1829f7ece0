package org.rmqtt.cluster.raft.component;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.cluster.PeerNetwork.Question;
import org.rmqtt.api.cluster.PeerNetworkFactory;
import org.rmqtt.cluster.raft.settings.RaftSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The network between nodes and its service. Confined to the thread of {@link ClusterNode}, and to its closer then, but for {@link #network}. */
final class NetworkHolder {
    private static final Logger LOG = LoggerFactory.getLogger(NetworkHolder.class);

    private final PeerNetworkFactory factory;
    private final Services services;
    private final Map<String, Function<Question, CompletionStage<byte[]>>> answerers;

    private volatile PeerNetworkFactory.Handle handle;
    private PeerNetworkFactory.Settings open;
    private Runnable withdraw = () -> {};

    NetworkHolder(
            PeerNetworkFactory factory,
            Services services,
            Map<String, Function<Question, CompletionStage<byte[]>>> answerers) {
        this.factory = factory;
        this.services = services;
        this.answerers = answerers;
    }

    /** The network, or null while there is none; any thread. */
    PeerNetwork network() {
        PeerNetworkFactory.Handle current = handle;
        return current == null ? null : current.network();
    }

    /** Null while the network is closed. */
    PeerNetworkFactory.Handle handle() {
        return handle;
    }

    /** Opens it unless it is open. */
    void open(RaftSettings settings, String cluster) throws IOException {
        if (handle != null) {
            return;
        }
        open = of(settings, cluster);
        handle = factory.open(open);
        PeerNetwork network = handle.network();
        answerers.forEach(network::answerLater);
        withdraw = services.offer(network);
    }

    private static PeerNetworkFactory.Settings of(RaftSettings settings, String cluster) {
        RaftSettings.Network network = settings.network();
        Map<Long, String> addresses = network.peers().addresses();
        return new PeerNetworkFactory.Settings(
                settings.nodeId(),
                settings.nodeBind(),
                addresses,
                network.messageType(),
                cluster,
                network.clientTimeout(),
                network.window(),
                network.security());
    }

    /** Whether the network must restart for these settings. */
    boolean isOutdated(RaftSettings settings) {
        return handle != null
                && !(settings.nodeBind().equals(open.bind())
                        && settings.network().security().equals(open.security()));
    }

    /** Closes the network if it {@link #isOutdated}; {@link #open} opens the next one. */
    void closeIfOutdated(RaftSettings settings) {
        if (isOutdated(settings)) {
            LOG.info("Restarting the inter-node network on {}", settings.nodeBind());
            close();
        }
    }

    /** Applies the settings, unless the network must restart for them. */
    void update(RaftSettings settings, String cluster) {
        PeerNetworkFactory.Settings now = of(settings, cluster);
        if (handle != null && !isOutdated(settings) && !now.equals(open)) {
            open = now;
            handle.update(now);
        }
    }

    void close() {
        if (handle != null) {
            withdraw.run();
            handle.close();
            handle = null;
        }
    }
}
