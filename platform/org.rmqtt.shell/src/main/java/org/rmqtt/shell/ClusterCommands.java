package org.rmqtt.shell;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeoutException;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.UpdateView;
import org.rmqtt.api.broker.ZoneReport;

/** The commands for zones and updates. On the thread of a shell, which may wait. */
@Component(
        name = "org.rmqtt.shell.cluster",
        service = ClusterCommands.class,
        property = {
            "osgi.command.scope=rmqtt",
            "osgi.command.function=zones",
            "osgi.command.function=status",
            "osgi.command.function=finalize"
        })
public final class ClusterCommands {
    private final BrokerRuntime runtime;
    private final AllNodes nodes;

    /** Commands on the broker of this node. */
    @Activate
    public ClusterCommands(@Reference BrokerRuntime runtime, @Reference AllNodes nodes) {
        this.runtime = runtime;
        this.nodes = nodes;
    }

    /** Shows the zones. */
    @Descriptor("shows which zones the cluster could lose now; fails unless it could lose each")
    public Object zones() throws InterruptedException, TimeoutException {
        ZoneReport report = Commands.await(runtime.zones());
        TextTable table = new TextTable("zone", "nodes", "voters", "loss");
        for (ZoneReport.Zone zone : report.zones()) {
            table.row(zone.name(), zone.nodes(), zone.voters(), zone.canBeLost() ? "survivable" : "not survivable");
            zone.risks().forEach(risk -> table.troubles().add("without zone " + zone.name() + ": " + risk));
        }
        if (!report.warning().isEmpty()) {
            table.troubles().add(report.warning());
        } else if (report.zones().isEmpty()) {
            table.troubles().add("node.zone is not set on any member");
        }
        return table;
    }

    /** Shows whether the last update can be rolled back. */
    @Descriptor(
            "shows whether the last update can be rolled back, and the keys that the previous release does not have")
    public Object status(CommandSession session) throws InterruptedException, TimeoutException {
        UpdateView view = Commands.await(runtime.update());
        TextTable table = new TextTable("what", "value", "node");
        table.row("level", view.level(), null);
        if (view.isFinalized()) {
            table.row("update", "finalized; an earlier level needs a backup from before that", null);
        } else {
            table.row("update", "not finalized; it can be rolled back", null);
            Instant due = Instant.now().plusMillis(view.finalizesInMillis()).truncatedTo(ChronoUnit.SECONDS);
            table.row("finalization", view.obstacle().isEmpty() ? "at " + due : "waits: " + view.obstacle(), null);
        }
        TextTable keys = nodes.ask(session, AllNodes.NEW_KEYS, "");
        // a node that is rolled back already does not know the request
        keys.troubles().removeIf(trouble -> trouble.endsWith(AllNodes.NEW_KEYS));
        table.add(keys);
        return table;
    }

    /** Finalizes the last update. The session only distinguishes it from the method of {@link Object}. */
    @Descriptor("finalizes the last update; it cannot be rolled back then")
    public String finalize(CommandSession session) throws InterruptedException, TimeoutException {
        return "the update is finalized: the data is at level "
                + Commands.await(runtime.finalizeUpdate()).level();
    }
}
