package org.rmqtt.shell;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import org.apache.felix.service.command.Descriptor;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.FieldOption;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.connection.ListenerInfo;
import org.rmqtt.support.hash.GeneratedSecret;
import org.rmqtt.support.hash.UserNames;

/** The command that adds an MQTT user on all nodes. Only its result has the password. */
@Component(
        name = "org.rmqtt.shell.users",
        service = UserCommands.class,
        property = {"osgi.command.scope=rmqtt", "osgi.command.function=user"})
public final class UserCommands {
    private static final String USERS = "users";

    private final ClusterConfig cluster;
    private final NodeUsers local;
    private final AllNodes nodes;

    @Reference(policy = ReferencePolicy.DYNAMIC, fieldOption = FieldOption.UPDATE)
    private final List<ListenerInfo> listeners = new CopyOnWriteArrayList<>();

    /** For the cluster of this node. */
    @Activate
    public UserCommands(@Reference ClusterConfig cluster, @Reference NodeUsers local, @Reference AllNodes nodes) {
        this.cluster = cluster;
        this.local = local;
        this.nodes = nodes;
    }

    /** Adds a user. A node that has not confirmed it is only a warning, because the password is already valid on the others. */
    @Descriptor("adds an MQTT user on all nodes, and prints its generated password")
    public String user(@Descriptor("add") String verb, @Descriptor("the user name") String name)
            throws IOException, InterruptedException, TimeoutException {
        if (!verb.equals("add")) {
            throw new UsageException("expected user add NAME, found " + verb);
        }
        try {
            UserNames.check(name);
        } catch (IllegalArgumentException e) {
            throw new UsageException(e.getMessage());
        }
        GeneratedSecret generated = new GeneratedSecret();
        List<String> warnings;
        if (cluster.requiresLog(USERS, name)) {
            warnings = nodes.tellPeers(AllNodes.AWAIT_USER, Long.toString(commit(name, generated.hash())));
        } else {
            local.add(name, generated.hash());
            warnings = nodes.tellPeers(AllNodes.ADD_USER, generated.hash() + " " + name);
        }
        StringBuilder text = new StringBuilder("Added the user " + name + ". Its password is shown only now:\n  ");
        text.append(generated.secret()).append(PublishExample.of(listeners, name, generated.secret()));
        warnings.forEach(warning -> text.append("\nWarning: the user may be missing on another node: ")
                .append(TextTable.printable(warning)));
        return text.toString();
    }

    private long commit(String name, String hash) throws InterruptedException, TimeoutException {
        if (!cluster.requiresLog(ClusterConfig.PLUGINS, NodeUsers.PLUGIN)) {
            local.start();
        } else if (!local.isRunning()) {
            local.awaitVersion(Commands.await(
                    cluster.change(ConfigCommands.AUTHOR, ClusterConfig.PLUGINS, Map.of(NodeUsers.PLUGIN, "true"))));
        }
        local.requireAbsent(name);
        long version = Commands.await(cluster.create(ConfigCommands.AUTHOR, USERS, Map.of(name, hash)));
        if (version == 0) {
            throw NodeUsers.exists(name);
        }
        local.awaitVersion(version);
        return version;
    }
}
