package org.rmqtt.core.log;

import java.util.List;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;

/**
 * Commands that were made for one log, said again for another: the node has another incarnation there and the client
 * another epoch.
 */
final class Rebase {
    private Rebase() {}

    /** The same command of another incarnation and epoch; null if it has no meaning outside its own log. */
    static Command of(Command command, NodeRef node, long epoch) {
        return switch (command) {
            case Command.Claim c ->
                new Command.Claim(
                        node,
                        c.clientId(),
                        c.connectionId(),
                        c.cleanStart(),
                        c.expirySeconds(),
                        c.will(),
                        c.maxQueue(),
                        c.timeMillis(),
                        List.of(),
                        c.claimant(),
                        c.seenIndex(),
                        c.lastConnect(),
                        c.connectionNumber());
            case Command.Subscribe c ->
                new Command.Subscribe(node, c.clientId(), epoch, c.number(), c.filters(), c.report());
            case Command.Unsubscribe c -> new Command.Unsubscribe(node, c.clientId(), epoch, c.number(), c.filters());
            case Command.Disconnected c ->
                new Command.Disconnected(node, c.clientId(), epoch, c.expirySeconds(), c.sendWill(), c.timeMillis());
            case Command.Terminated c -> new Command.Terminated(node, c.clientId(), epoch, c.timeMillis());
            case Command.Expired _,
                    Command.Import _,
                    Command.Done _,
                    Command.NodeUp _,
                    Command.NodeDown _,
                    Command.NodeLeft _,
                    Command.Keep _,
                    Command.Promote _,
                    Command.GiveUp _,
                    Command.Configure _,
                    Command.SetZone _,
                    Command.SetLevel _ -> null;
        };
    }
}
