package org.rmqtt.bench.neighbors;

/** The broker that is measured, and its number of nodes. */
record Topology(boolean isMosquitto, int nodes) {
    static final Topology MOSQUITTO = new Topology(true, 1);

    /** How much longer a troublemaker may make other clients wait. */
    int allowanceMillis() {
        return nodes == 1 ? 250 : 1000;
    }

    /** Whether a baseline is fast enough to compare with. Cold brokers and a busy machine give one that would excuse long waits. */
    boolean isQuiet(Waits baseline) {
        return baseline.percentile(90) <= allowanceMillis() / 10;
    }

    String label() {
        return isMosquitto ? "Mosquitto" : nodes + (nodes == 1 ? " node" : " nodes");
    }

    boolean supports(Operation operation) {
        return !isMosquitto || operation != Operation.HTTP_LOGIN;
    }
}
