package org.rmqtt.itest.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Runs workloads on one Mosquitto, and on one process of each build for each configuration. */
final class Comparison implements AutoCloseable {
    private final Path directory;
    private final List<Build> builds;
    private final Tolerance tolerance;
    private final ExecutorService workloadThreads;
    private final ExecutorService clientThreads = Executors.newCachedThreadPool();
    private final List<Broker> started = new ArrayList<>();
    private final Set<Broker> withRetained = new HashSet<>();

    /** The first build is the one that is judged. */
    Comparison(Path directory, List<Build> builds, int parallelWorkloads, Tolerance tolerance) {
        this.tolerance = tolerance;
        this.directory = directory;
        this.builds = builds;
        workloadThreads = Executors.newFixedThreadPool(parallelWorkloads);
    }

    /** Reports the results in the order of the workloads. Call it once. */
    List<Result> run(List<Workload> workloads, Consumer<Result> onResult) throws Exception {
        Installation installation = new Installation(directory.resolve("mosquitto"));
        Broker mosquitto = new Broker("Mosquitto", installation, installation::startMosquitto);
        started.add(mosquitto);
        Map<Configuration, List<Broker>> brokers = new EnumMap<>(Configuration.class);
        List<Future<Result>> pending = new ArrayList<>();
        for (Workload workload : workloads) {
            if (!brokers.containsKey(workload.configuration())) {
                brokers.put(workload.configuration(), startBeside(mosquitto, workload.configuration()));
            }
            List<Broker> compared = brokers.get(workload.configuration());
            if (workload.kind() == ClientKind.RETAINED_SNAPSHOT) {
                storeRetained(
                        workload, compared.stream().filter(withRetained::add).toList());
            }
            pending.add(workloadThreads.submit(
                    () -> runOnEach(workload, workload.kind().script(), compared)));
        }
        List<Result> results = new ArrayList<>();
        for (Future<Result> result : pending) {
            results.add(result.get());
            onResult.accept(result.get());
        }
        return results;
    }

    private List<Broker> startBeside(Broker mosquitto, Configuration configuration) throws Exception {
        List<Broker> brokers = new ArrayList<>();
        for (Build build : builds) {
            Installation installation = new Installation(directory.resolve(configuration + "-" + brokers.size()));
            Broker broker = new Broker(
                    build.name(), installation, () -> installation.start(build, configuration, tolerance.toml()));
            started.add(broker);
            brokers.add(broker);
        }
        brokers.add(mosquitto);
        return brokers;
    }

    private void storeRetained(Workload workload, List<Broker> brokers) throws Exception {
        Result result = runOnEach(workload, RetainedSnapshot::store, brokers);
        if (!result.outcomes().stream().allMatch(Outcome::isFlawless)) {
            throw new IOException("Failed to store the retained messages for " + result.report(""));
        }
    }

    private Result runOnEach(Workload workload, Trial.Script script, List<Broker> brokers) throws Exception {
        List<Future<Outcome>> trials = brokers.stream()
                .map(broker ->
                        clientThreads.submit(() -> new Trial(workload, tolerance, broker, clientThreads).run(script)))
                .toList();
        List<Outcome> outcomes = new ArrayList<>();
        for (Future<Outcome> trial : trials) {
            outcomes.add(trial.get());
        }
        return new Result(workload, brokers.stream().map(broker -> broker.name).toList(), outcomes);
    }

    @Override
    public void close() {
        workloadThreads.shutdownNow();
        clientThreads.shutdownNow();
        started.forEach(Broker::close);
    }
}
