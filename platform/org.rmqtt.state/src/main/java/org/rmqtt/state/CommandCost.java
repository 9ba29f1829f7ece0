package org.rmqtt.state;

import java.util.List;

/** Estimates the work of committing and applying commands. The unit is one short topic filter, or about a microsecond. */
public final class CommandCost {
    /** The cost of a command without filters. */
    public static final int BASE = 16;

    /** The length of a filter also bounds its depth in the topic tree. */
    private static final int BYTES_PER_UNIT = 16;

    private CommandCost() {}

    /** The cost of adding or removing filters with a total length. */
    public static long ofFilters(int count, long textLength) {
        return count + textLength / BYTES_PER_UNIT;
    }

    /** The cost of subscribing to filters. */
    public static long ofSubscribe(List<Command.Filter> filters) {
        long length = 0;
        for (Command.Filter each : filters) {
            length += each.filter().text().length();
        }
        return BASE + ofFilters(filters.size(), length);
    }

    /** The cost of unsubscribing from filters. */
    public static long ofUnsubscribe(List<String> filters) {
        long length = 0;
        for (String each : filters) {
            length += each.length();
        }
        return BASE + ofFilters(filters.size(), length);
    }

    /** The cost of a command in a state; any thread. */
    public static long of(Command command, BrokerState state) {
        return switch (command) {
            case Command.Subscribe subscribe -> ofSubscribe(subscribe.filters());
            case Command.Unsubscribe unsubscribe -> ofUnsubscribe(unsubscribe.filters());
            case Command.Claim claim -> ofClaim(claim, state);
            case Command.Disconnected gone -> gone.expirySeconds() > 0 ? BASE : ofEnding(gone, state);
            case Command.Terminated terminated -> ofEnding(terminated, state);
            case Command.Expired expired -> ofEnding(expired, state);
            case Command.Import _,
                    Command.Done _,
                    Command.NodeUp _,
                    Command.NodeDown _,
                    Command.NodeLeft _,
                    Command.Keep _,
                    Command.Promote _,
                    Command.GiveUp _,
                    Command.Configure _,
                    Command.SetZone _,
                    Command.SetLevel _ -> BASE;
        };
    }

    private static long ofEnding(Command.ForClient command, BrokerState state) {
        ClientRecord ending = state.client(command.clientId());
        return BASE + (ending == null ? 0 : ending.subscriptionCost());
    }

    private static long ofClaim(Command.Claim claim, BrokerState state) {
        ClientRecord client = state.client(claim.clientId());
        long cost = BASE + (claim.will() == null ? 0L : claim.will().payload().length / BYTES_PER_UNIT);
        return client != null && (claim.cleanStart() || !claim.origin().equals(client.owner()))
                ? cost + client.subscriptionCost()
                : cost;
    }
}
