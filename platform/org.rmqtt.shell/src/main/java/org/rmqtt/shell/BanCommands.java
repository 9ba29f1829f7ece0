package org.rmqtt.shell;

import java.util.concurrent.TimeoutException;
import org.apache.felix.service.command.Descriptor;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.rmqtt.api.access.Ban;
import org.rmqtt.api.access.Bans;

/** The commands for bans, while a plug-in keeps them. */
@Component(
        name = "org.rmqtt.shell.bans",
        service = BanCommands.class,
        property = {
            "osgi.command.scope=rmqtt",
            "osgi.command.function=bans",
            "osgi.command.function=ban",
            "osgi.command.function=unban"
        })
public final class BanCommands {
    private final Bans bans;

    /** For the bans of the cluster. */
    @Activate
    public BanCommands(@Reference Bans bans) {
        this.bans = bans;
    }

    /** Lists. */
    @Descriptor("lists the active bans, newest first")
    public Object bans() {
        TextTable table = new TextTable("kind", "value", "lasts", "reason");
        bans.all().stream()
                .limit(Commands.MAX_ROWS)
                .forEach(ban -> table.row(ban.kind().word(), ban.value(), ban.end(), ban.reason()));
        return table;
    }

    /** Bans. */
    @Descriptor("bans clients on all nodes and disconnects them")
    public String ban(
            @Descriptor("clientid, username or ipaddr") String kind,
            @Descriptor("a client ID, a user name, an IP address or a network") String value,
            @Descriptor("a duration such as 1h, or forever") String duration,
            @Descriptor("a reason") String... reason)
            throws InterruptedException, TimeoutException {
        Ban ban = UsageException.reading(() -> Ban.of(kind, value, duration, String.join(" ", reason)));
        Commands.await(bans.add(ban));
        return "banned " + ban.end();
    }

    /** Lifts a ban. */
    @Descriptor("removes a ban on all nodes")
    public String unban(
            @Descriptor("clientid, username or ipaddr") String kind, @Descriptor("the banned value") String value)
            throws InterruptedException, TimeoutException {
        if (!Commands.await(bans.lift(UsageException.reading(() -> Ban.Kind.of(kind)), value))) {
            throw new IllegalArgumentException("ban not found");
        }
        return "lifted";
    }
}
