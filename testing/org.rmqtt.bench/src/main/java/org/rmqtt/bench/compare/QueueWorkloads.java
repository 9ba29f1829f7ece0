package org.rmqtt.bench.compare;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.bench.cluster.BenchCluster;
import org.rmqtt.bench.load.BrokerCpu;
import org.rmqtt.bench.load.WorkerLoad;

/** Work queues, compared with a shared subscription of persistent sessions. A lost message fails the run. */
final class QueueWorkloads {
    /** The broker's plug-in and its file. The timeout is long, or the broker would disconnect the hung worker during a run. */
    static final Map<String, String> PLUGINS = Map.of(
            "rmqtt-queue",
            Stream.of("clean", "persistent", "hung", "backlog")
                    .map(name -> """
                            [[queues]]
                            name = "%s"
                            topic_filter = "%s/#"
                            ack_timeout = "1h"
                            max_deliveries = 100
                            max_size = "10GB"
                            """.formatted(name, name))
                    .collect(Collectors.joining()));

    private static final int WORKERS = 10;
    private static final int BACKLOG = 5_000_000;
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private QueueWorkloads() {}

    /** A load, and the totals of its time slices. */
    private static final class Measured {
        private final WorkerLoad load;
        private long messages;
        private long nanos;
        private double cpuSeconds;

        Measured(WorkerLoad load) {
            this.load = load;
        }

        void slice(BrokerCpu cpu, boolean isCounted) throws IOException {
            double cpuBefore = cpu.seconds();
            long start = System.nanoTime();
            int count = load.publish(Integer.MAX_VALUE, SLICE_NANOS);
            if (isCounted) {
                messages += count;
                nanos += System.nanoTime() - start;
                cpuSeconds += cpu.seconds() - cpuBefore;
            }
        }

        double perCpuSecond() {
            return messages / cpuSeconds;
        }

        double perSecond() {
            return messages * 1e9 / nanos;
        }
    }

    static Map<String, Double> single(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        return compare(List.of(broker.broker().port()), List.of(broker.pid()), warmUp, seconds);
    }

    static Map<String, Double> cluster(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        BenchCluster cluster = broker.cluster(PLUGINS);
        return compare(cluster.ports(), cluster.pids(), warmUp, seconds);
    }

    /** The loads take turns, so that JIT compilation and other processes affect them alike. */
    private static Map<String, Double> compare(List<Integer> ports, List<Long> pids, int warmUp, int seconds)
            throws IOException {
        try (WorkerLoad shared = new WorkerLoad(ports, "shared");
                WorkerLoad clean = new WorkerLoad(ports, "clean");
                WorkerLoad persistent = new WorkerLoad(ports, "persistent");
                WorkerLoad hung = new WorkerLoad(ports, "hung")) {
            shared.addWorkers(WORKERS, 0, "$share/workers/shared/#", false);
            clean.addWorkers(WORKERS, 0, "$queue/clean", true);
            persistent.addWorkers(WORKERS, 0, "$queue/persistent", false);
            hung.addWorkers(WORKERS, 1, "$queue/hung", true);
            List<Measured> loads = Stream.of(shared, clean, persistent, hung)
                    .map(Measured::new)
                    .toList();
            BrokerCpu cpu = new BrokerCpu(pids);
            for (long nanos = -TimeUnit.SECONDS.toNanos(warmUp);
                    nanos < TimeUnit.SECONDS.toNanos(seconds);
                    nanos += SLICE_NANOS) {
                for (Measured each : loads) {
                    each.slice(cpu, nanos >= 0);
                }
            }
            for (Measured each : loads) {
                each.load.awaitProcessed();
            }
            Map<String, Double> results = new LinkedHashMap<>();
            results.put("$share, per CPU-second", loads.get(0).perCpuSecond());
            results.put("queue, per CPU-second", loads.get(1).perCpuSecond());
            ratios(results, "queue to $share", loads.get(1), loads.get(0));
            ratios(results, "persistent workers to $share", loads.get(2), loads.get(0));
            ratios(results, "one hung worker to none", loads.get(3), loads.get(1));
            return results;
        }
    }

    private static void ratios(Map<String, Double> results, String name, Measured load, Measured base) {
        results.put(name + ", by CPU", load.perCpuSecond() / base.perCpuSecond());
        results.put(name + ", by time", load.perSecond() / base.perSecond());
    }

    /** Queues five million messages without a consumer, and then consumes them all. */
    static Map<String, Double> backlog(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        Map<String, Double> results = new LinkedHashMap<>();
        BrokerCpu cpu = new BrokerCpu(List.of(broker.pid()));
        try (WorkerLoad load = new WorkerLoad(List.of(broker.broker().port()), "backlog")) {
            results.put("live heap MB, empty", broker.liveHeap() / (1 << 20));
            double before = cpu.seconds();
            load.publish(BACKLOG, Long.MAX_VALUE);
            results.put("queued per CPU-second", BACKLOG / (cpu.seconds() - before));
            results.put("live heap MB, 5,000,000 queued", broker.liveHeap() / (1 << 20));
            before = cpu.seconds();
            load.addWorkers(WORKERS, 0, "$queue/backlog", true);
            load.awaitProcessed();
            results.put("consumed per CPU-second", BACKLOG / (cpu.seconds() - before));
        }
        return results;
    }
}
