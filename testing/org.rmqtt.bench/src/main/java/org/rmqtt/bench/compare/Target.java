package org.rmqtt.bench.compare;

import java.io.IOException;
import java.util.List;
import org.rmqtt.bench.cluster.BenchCluster;
import org.rmqtt.bench.load.Endpoint;
import org.rmqtt.bench.load.LoadRun;
import org.rmqtt.bench.load.LoadSettings;

/** Where subscribers and publishers connect, and the processes whose CPU time counts, if any. */
record Target(Endpoint subscribeAt, Endpoint publishAt, List<Long> pids) {
    static Target of(Endpoint endpoint, List<Long> pids) {
        return new Target(endpoint, endpoint, pids);
    }

    static Target of(BrokerUnderTest.Running broker) {
        return of(Endpoint.loopback(broker.broker().port()), List.of(broker.pid()));
    }

    static Target of(BenchCluster cluster) {
        List<Integer> ports = cluster.ports();
        return new Target(Endpoint.loopback(ports.get(1)), Endpoint.loopback(ports.get(0)), cluster.pids());
    }

    LoadSettings settings(Workload.Plan plan, int warmUp, int seconds) {
        return new LoadSettings(
                plan.shape(),
                subscribeAt,
                publishAt,
                pids,
                plan.connections(),
                plan.qos(),
                plan.payload(),
                plan.window(),
                plan.rate(),
                warmUp,
                seconds);
    }

    LoadRun load(Workload.Plan plan, int warmUp, int seconds) throws IOException {
        return new LoadRun(settings(plan, warmUp, seconds));
    }
}
