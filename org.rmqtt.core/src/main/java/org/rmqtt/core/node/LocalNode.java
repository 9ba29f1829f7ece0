package org.rmqtt.core.node;

import org.rmqtt.core.session.Presence;
import org.rmqtt.core.session.SessionReaper;

/** The standalone state of this node, and the thread and the tools with which a cluster replaces it. */
public final class LocalNode implements AutoCloseable {
    /** The logger of replacing the state, which includes joining and leaving a cluster. */
    public static final String LOGGER = "org.rmqtt.core.cluster.LogExchange";

    private final Operations operations;
    private final StateInstaller installer;
    private final SessionReaper reaper;
    private final StandaloneLog standalone;
    private final Presence presence;

    /** A node without a log; {@link StandaloneLog#start} gives it one. */
    public LocalNode(NodeParts parts) {
        operations = new Operations(parts.env(), parts.env().newExecutor("rmqtt-cluster", 1));
        installer = new StateInstaller(
                parts.nodeId(),
                parts.loops(),
                parts.registry(),
                parts.shells(),
                parts.routing(),
                parts.obligations(),
                parts.presence());
        reaper = new SessionReaper(parts.env(), parts.registry());
        standalone = new StandaloneLog(parts, operations, installer, reaper);
        presence = parts.presence();
    }

    public Operations operations() {
        return operations;
    }

    public StateInstaller installer() {
        return installer;
    }

    public SessionReaper reaper() {
        return reaper;
    }

    public Presence presence() {
        return presence;
    }

    public StandaloneLog standalone() {
        return standalone;
    }

    @Override
    public void close() {
        operations.thread().shutdownNow();
    }
}
