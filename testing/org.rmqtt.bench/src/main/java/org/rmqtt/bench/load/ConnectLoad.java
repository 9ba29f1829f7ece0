package org.rmqtt.bench.load;

import java.io.IOException;
import java.util.List;

/** Very many clients that connect and then do nothing. */
public final class ConnectLoad extends SteppedLoad {
    private static final int UNDER_WAY = 256;

    /** On a broker. */
    public ConnectLoad(int port, List<Long> pids) throws IOException {
        super(port, pids);
    }

    /**
     * Connects so many clients, 256 of them at a time.
     *
     * @return connections for each second of CPU time of the broker
     */
    public double storm(int clients) throws IOException {
        double before = cpu.seconds();
        connect(clients, UNDER_WAY);
        return clients / (cpu.seconds() - before);
    }
}
