package org.rmqtt.shell;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jetbrains.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.rmqtt.api.access.Users;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.NodeConfig;

/** One node's part of {@code user add}. Thread-safe; calls block. */
@Component(service = NodeUsers.class)
public final class NodeUsers {
    static final String PLUGIN = "rmqtt-auth-file";
    private static final long START_TIMEOUT_SECONDS = 30;

    private final ClusterConfig cluster;
    private final NodeConfig node;
    private final PluginRegistry plugins;

    /** Null while the plug-in is not running. Guarded by this. */
    private @Nullable Users users;

    /** Makes the check for an existing user atomic with the write. */
    private final Object addLock = new Object();

    /** For the password file of this node. */
    @Activate
    public NodeUsers(@Reference ClusterConfig cluster, @Reference NodeConfig node, @Reference PluginRegistry plugins) {
        this.cluster = cluster;
        this.node = node;
        this.plugins = plugins;
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    synchronized void setUsers(Users started) {
        users = started;
        notifyAll();
    }

    synchronized void unsetUsers(Users stopped) {
        if (stopped.equals(users)) {
            users = null;
        }
    }

    synchronized boolean isRunning() {
        return users != null;
    }

    /** Starts the plug-in on this node, persistently, unless it is running. */
    void start() throws InterruptedException, TimeoutException {
        if (isRunning()) {
            return;
        }
        node.requireStartable(PLUGIN);
        try {
            plugins.start(PLUGIN);
        } catch (PluginRegistry.PluginException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
        Commands.await(cluster.changeHere(ClusterConfig.PLUGINS, Map.of(PLUGIN, "true")));
    }

    /** Waits until this node has applied a version of the cluster configuration. */
    void awaitVersion(long version) throws InterruptedException, TimeoutException {
        awaitUsers();
        Commands.await(cluster.whenApplied(version));
    }

    void requireAbsent(String name) throws InterruptedException {
        if (awaitUsers().all().containsKey(name)) {
            throw exists(name);
        }
    }

    /** Adds a user on this node only, and starts the plug-in if necessary. */
    void add(String name, String hash) throws IOException, InterruptedException, TimeoutException {
        start();
        synchronized (addLock) {
            requireAbsent(name);
            awaitUsers().put(name, hash);
        }
    }

    static IllegalArgumentException exists(String name) {
        return new IllegalArgumentException(
                "user " + name + " exists; change its password or remove it on the dashboard's Users page");
    }

    private synchronized Users awaitUsers() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_TIMEOUT_SECONDS);
        while (users == null) {
            long left = deadline - System.nanoTime();
            if (left <= 0) {
                throw new IllegalStateException(PLUGIN + " has not started within " + START_TIMEOUT_SECONDS
                        + " s; 'rmqttd shell plugins' shows the cause");
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return users;
    }
}
