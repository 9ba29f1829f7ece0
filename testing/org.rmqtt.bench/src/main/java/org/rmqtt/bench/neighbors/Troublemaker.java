package org.rmqtt.bench.neighbors;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A faulty or greedy device, or a fleet of them.
 *
 * @param address where it connects from
 * @param minimumSeconds how long it needs to have its effect
 * @param minimumWork what it must get done; with less, it was starved or has put no load on the broker
 * @param unit of its work
 * @param logins the ways in which well-behaved clients connect meanwhile
 */
record Troublemaker(
        String name,
        String address,
        int minimumSeconds,
        long minimumWork,
        String unit,
        Set<Operation> logins,
        Script script) {
    /** The baseline. */
    static final Troublemaker QUIET = fleet(
            "quiet",
            0,
            "",
            scenario -> () -> {},
            Operation.TLS_CONNECT,
            Operation.PASSWORD_LOGIN,
            Operation.HTTP_LOGIN);

    static final Troublemaker WARM_UP =
            fleet("warm-up", 0, "", ConnectTrouble::warmUp, Operation.TLS_CONNECT, Operation.HTTP_LOGIN);

    @FunctionalInterface
    interface Script {
        /** Sets the scenario up, which is not measured. The result runs on the fleet's loop, and starts the trouble. */
        Runnable prepare(Scenario scenario) throws IOException;
    }

    /** In the order in which they run: those that leave data behind come last. */
    static List<Troublemaker> all() {
        return List.of(
                fleet("silent-sockets", 1, "sockets", ConnectTrouble::silentSockets),
                device("reconnect-loop", "CONNACKs", ConnectTrouble::reconnectLoop),
                fleet("connect-storm", ConnectTrouble.STORM_CLIENTS, "CONNACKs", ConnectTrouble::storm),
                fleet("tls-handshakes", 1, "handshakes", ConnectTrouble::tlsHandshakes, Operation.TLS_CONNECT),
                fleet("outdated-passwords", 1, "refusals", ConnectTrouble::outdatedPasswords, Operation.PASSWORD_LOGIN),
                // A successful CONNECT would hide a node that reports itself unready after ten seconds of refusals.
                new Troublemaker("auth-errors", Testbed.HOST, 18, 1, "refusals", Set.of(), ConnectTrouble::authErrors),
                fleet("auth-timeouts", 1, "requests", ConnectTrouble::authTimeouts, Operation.HTTP_LOGIN),
                fleet("mass-disconnect", ConnectTrouble.WILLS, "wills", ConnectTrouble::massDisconnect),
                device("tiny-packets", "PINGRESPs", PublishTrouble::tinyPackets),
                device("pair-flood", "deliveries", PublishTrouble::pairFlood),
                device("fan-out-flood", "deliveries", PublishTrouble::fanOutFlood),
                device("slow-devices", "bytes read", PublishTrouble::slowDevices),
                device("subscribe-loop", "SUBACKs", SubscribeTrouble::plainLoop),
                device("subscribe-churn", "UNSUBACKs", SubscribeTrouble::churn),
                device("large-subscribe", "filters", SubscribeTrouble::largePacket),
                device("overlapping-filters", "deliveries", SubscribeTrouble::overlappingFilters),
                device("session-end", "filters", SubscribeTrouble::sessionEnd),
                device("wildcard-filters", "SUBACKs", SubscribeTrouble::wildcardFilters),
                device("wildcard-loop", "SUBACKs", SubscribeTrouble::wildcardLoop),
                device("replay-loop", "deliveries", SubscribeTrouble::replayLoop),
                device("retained-flood", "PUBACKs", PublishTrouble::retainedFlood),
                device("offline-flood", "PUBACKs", PublishTrouble::offlineFlood));
    }

    /** Those with these names, or all if there are no names. */
    static List<Troublemaker> named(List<String> names) {
        List<String> known = all().stream().map(Troublemaker::name).toList();
        for (String name : names) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException(
                        "unknown troublemaker " + name + "; expected one of " + String.join(", ", known));
            }
        }
        return names.isEmpty()
                ? all()
                : names.stream().map(name -> all().get(known.indexOf(name))).toList();
    }

    /** One device, which shares its address with the well-behaved clients, as behind NAT. */
    private static Troublemaker device(String name, String unit, Script script) {
        return new Troublemaker(name, Testbed.HOST, 0, 1, unit, Set.of(Operation.CONNECT), script);
    }

    /** Many devices behind another address. */
    private static Troublemaker fleet(String name, long minimumWork, String unit, Script script, Operation... logins) {
        return new Troublemaker(name, "127.0.0.2", 0, minimumWork, unit, EnumSet.of(Operation.CONNECT, logins), script);
    }

    boolean runsOn(Topology topology) {
        return !name.startsWith("auth-") || topology.supports(Operation.HTTP_LOGIN);
    }
}
