package org.rmqtt.itest.rehearsal;

import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** Publishes numbered messages with one in flight, and retransmits as the specification requires. */
final class Publisher extends Device {
    private final int qos;
    private final AtomicInteger acknowledged = new AtomicInteger();
    private int completed;
    private boolean isRetransmission;

    Publisher(String tenant, int qos, Callable<Socket> dialer) {
        super(tenant, "publisher" + qos, dialer);
        this.qos = qos;
    }

    @Override
    void work(Peer connection) throws IOException {
        int packetId = completed % 100 + 1;
        if (acknowledged.get() == completed) {
            int flags = (qos << 1) | (isRetransmission ? 8 : 0);
            isRetransmission = true;
            connection.sendPublish(flags, "data/" + id, packetId, Props.none(), payload(completed));
            connection.awaitAck(qos == 1 ? 4 : 5, packetId);
            acknowledged.incrementAndGet();
            isRetransmission = false;
        }
        if (qos == 2) {
            connection.ack(6, packetId, 0);
            connection.awaitAck(7, packetId);
        }
        completed++;
    }

    String payload(int number) {
        return tenant + " " + id + " " + number;
    }

    int acknowledged() {
        return acknowledged.get();
    }
}
