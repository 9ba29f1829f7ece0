package org.rmqtt.core.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.env.Environment;
import org.rmqtt.state.Command.NodeRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Disconnects the clients while the cluster has no leader, if that is configured. Confined to the cluster's thread. */
final class QuorumWatch implements Heartbeat.Duty {
    private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);

    private final Environment env;
    private final MemberState state;
    private final Function<ReasonCode, CompletableFuture<Void>> closeClients;
    private long lastQuorumNanos;

    QuorumWatch(Environment env, MemberState state, Function<ReasonCode, CompletableFuture<Void>> closeClients) {
        this.env = env;
        this.state = state;
        this.closeClients = closeClients;
    }

    @Override
    public void start() {
        lastQuorumNanos = env.nanoTime();
    }

    @Override
    public void run(NodeRef member, CommandLog log, LogStatus status) {
        long timeout = state.settings().nodeDownTimeout().toNanos();
        long now = env.nanoTime();
        if (log.status().leaderId() != 0 || log.status().isRestarting() || AbsentLog.millisLeft(log) > 0) {
            lastQuorumNanos = now;
        } else if (state.settings().closeOnIsolation() && now - lastQuorumNanos > timeout) {
            LOG.warn("No leader for {} ms; disconnecting clients", timeout / 1_000_000);
            lastQuorumNanos = now;
            Future<?> unused = closeClients.apply(ReasonCode.USE_ANOTHER_SERVER);
        }
    }
}
