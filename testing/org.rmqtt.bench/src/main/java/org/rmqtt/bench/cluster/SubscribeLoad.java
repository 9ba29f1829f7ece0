package org.rmqtt.bench.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.rmqtt.bench.load.BrokerCpu;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;
import org.rmqtt.bench.load.Requests;

/** Many connections that each keep a window of SUBSCRIBEs under way, one new filter in each. */
final class SubscribeLoad {
    private final int connections;
    private final int window;
    private final int seconds;

    SubscribeLoad(int connections, int window, int seconds) {
        this.connections = connections;
        this.window = window;
        this.seconds = seconds;
    }

    /** Commands per CPU-second of some processes. */
    double perCpuSecond(String name, List<Integer> ports, List<Long> pids) throws IOException, InterruptedException {
        LongAdder done = new LongAdder();
        AtomicBoolean stop = new AtomicBoolean();
        List<CompletableFuture<Void>> clients = new ArrayList<>();
        BrokerCpu cpu = new BrokerCpu(pids);
        Fleet fleet = new Fleet();
        try {
            for (int i = 0; i < connections; i++) {
                int number = i;
                Device client = fleet.await(() ->
                        fleet.connect(ports.get(number % ports.size()), Packets.connect("bench-subscribe-" + number)));
                clients.add(fleet.start(() -> run(client, number, done, stop)));
            }
            Thread.sleep(3000);
            long from = done.sum();
            double cpuFrom = cpu.seconds();
            Thread.sleep(1000L * seconds);
            long commands = done.sum() - from;
            double used = cpu.seconds() - cpuFrom;
            ClusterFigures.say(
                    "subscribe: %s %.0f SUBSCRIBE/s, %.0f per CPU-second of the broker, %.2f CPUs",
                    name, (double) commands / seconds, commands / used, used / seconds);
            return commands / used;
        } finally {
            stop.set(true);
            clients.forEach(CompletableFuture::join);
            fleet.close();
            Thread.sleep(3000);
        }
    }

    /** A client that fails is reported, and the others continue. */
    private CompletableFuture<Void> run(Device client, int number, LongAdder done, AtomicBoolean stop) {
        return Requests.pipeline(
                        window,
                        i -> !stop.get(),
                        i -> client.subscribe("bench/subscribe/" + number + "/" + i)
                                .thenRun(done::increment))
                .exceptionally(failure -> {
                    System.err.println("subscribe: client " + number + " failed: " + Requests.cause(failure));
                    return null;
                });
    }
}
