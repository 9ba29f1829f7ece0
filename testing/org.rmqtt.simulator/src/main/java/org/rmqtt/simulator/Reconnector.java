package org.rmqtt.simulator;

import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** Keeps a client connected to any node that answers. */
final class Reconnector {
    private static final long TICK_MILLIS = 300;
    private static final long CONNECT_TIMEOUT_MILLIS = 12_000;

    private final SimCluster cluster;
    private final Dice dice;
    private final SimClient client;
    private boolean isRunning;

    Reconnector(SimCluster cluster, Dice dice, SimClient client) {
        this.cluster = cluster;
        this.dice = dice;
        this.client = client;
    }

    /** Does nothing if it is running. */
    void start() {
        if (!isRunning) {
            isRunning = true;
            tick();
        }
    }

    /** Disconnects the client for good. */
    void stop() {
        isRunning = false;
        client.disconnect();
    }

    private void tick() {
        if (!isRunning) {
            return;
        }
        boolean isLate = client.hasSocket()
                && !client.isConnected()
                && cluster.scheduler().millis() - client.visits().getLast().startMillis() > CONNECT_TIMEOUT_MILLIS;
        if (isLate || (client.isBrokerSilent() && dice.oneIn(3))) {
            client.drop(true);
        }
        if (!client.hasSocket()) {
            client.connect(dice.pick(cluster.nodes()));
        }
        cluster.scheduler().afterMillis(TICK_MILLIS, this::tick);
    }
}
