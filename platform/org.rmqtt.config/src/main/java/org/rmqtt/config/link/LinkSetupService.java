package org.rmqtt.config.link;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.rmqtt.config.cluster.ClusterSettings;
import org.rmqtt.config.key.NodeProperties;
import org.rmqtt.support.link.LinkCommand;
import org.rmqtt.support.link.LinkRequests;
import org.rmqtt.support.link.LinkSetup;

/** Sets up links on this node, for the HTTP API and for {@code rmqttd link}, which reaches it through the shell. */
@Component(
        name = "org.rmqtt.config.link",
        service = LinkSetup.class,
        property = {"osgi.command.scope=rmqtt", "osgi.command.function=linksetup"})
public final class LinkSetupService implements LinkSetup {
    private final NodeProperties node;
    private final ClusterSettings cluster;
    private final @Nullable String main;
    private final GrantBacklogs backlogs;

    /** Two requests would otherwise choose the same index for their tables. */
    private final Semaphore turn = new Semaphore(1, true);

    @Activate
    public LinkSetupService(BundleContext context, @Reference NodeProperties node, @Reference ClusterSettings cluster) {
        this.node = node;
        this.cluster = cluster;
        main = context.getProperty("rmqtt.config.file");
        backlogs = new GrantBacklogs(context);
    }

    @Override
    public Granted add(String author, Request request) throws IOException {
        turn.acquireUninterruptibly();
        try {
            return LinkRequests.add(new RunningNode(node, cluster, main, author, backlogs), request);
        } finally {
            turn.release();
        }
    }

    /** The shell command, for an encoded {@link LinkCommand}. */
    public String linksetup(String... words) throws IOException {
        turn.acquireUninterruptibly();
        try {
            return LinkRequests.execute(
                    new RunningNode(node, cluster, main, "(shell)", backlogs), LinkCommand.decode(List.of(words)));
        } finally {
            turn.release();
        }
    }
}
