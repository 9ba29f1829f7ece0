package org.rmqtt.bench.compare;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.rmqtt.bench.load.ProcessFolders;
import org.rmqtt.bench.load.Target;
import org.rmqtt.bench.neighbors.NeighborSettings;
import org.rmqtt.bench.neighbors.Neighbors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Makes this broker and others do the same in turn, and prints a table of medians and ratios. */
@Command(name = "bench", mixinStandardHelpOptions = true, description = "Compares this broker with others.")
public final class Compare implements Callable<Integer> {
    private static final List<String> QUICK = List.of(
            "pairs",
            "fan-out",
            "fan-in",
            "connect",
            "filters",
            "retained",
            "cold",
            "durable-qos2",
            "durable-fan-out",
            "fleet",
            "cluster-qos2",
            "cluster-fleet",
            "small");

    @Option(names = "--home", required = true, description = "The root of the source tree")
    private Path home;

    @Option(
            names = "--peers",
            split = ",",
            defaultValue = "rmqtt,rmqtt-small,mosquitto,rmqtt-ram,rmqtt-acl,rmqtt-rewrite,rmqtt-bridge,mosquitto-disk,"
                    + "rmqtt-tls,mosquitto-tls,rmqtt-cold,rmqtt-new,rmqtt-transports,rmqtt-queue,rmqtt-queue-512m,"
                    + "rmqtt-link-512m",
            description =
                    "Brokers to compare (default: ${DEFAULT-VALUE}). Also available: rmqtt-equipped, with access rules and a bridge")
    private List<String> peers;

    @Option(
            names = "--only",
            split = ",",
            description =
                    "Workloads to run, by name or by first word (default: all but neighbors, secured-fleet and fleet-restart, which run alone)")
    private List<String> only;

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description = "Runs of each workload on each broker (default: ${DEFAULT-VALUE})")
    private int rounds;

    @Option(
            names = "--warm-up",
            defaultValue = "3",
            description = "Warm-up time in seconds (default: ${DEFAULT-VALUE})")
    private int warmUp;

    @Option(
            names = "--seconds",
            defaultValue = "5",
            description =
                    "Measurement time in seconds (default: ${DEFAULT-VALUE}; for neighbors " + Neighbors.SECONDS + ")")
    private int seconds;

    @Option(
            names = "--heap",
            defaultValue = "",
            description = "JVM options of the brokers, such as -Xmx2g (default: the shipped settings)")
    private String heap;

    @Option(
            names = "--baseline",
            split = ",",
            description = "Other built source trees whose brokers run the same workloads as baselines")
    private List<Path> baselines = List.of();

    @Option(
            names = "--quick",
            description =
                    "Runs the main workloads briefly, and compares them with the recorded results and with each --baseline")
    private boolean isQuick;

    @Option(
            names = "--broker",
            paramLabel = "BROKER",
            description = "A running broker to measure, as " + ExternalBroker.SYNTAX
                    + "; repeatable. The password is read from "
                    + ExternalBroker.PASSWORD_VARIABLE
                    + ". CPU time and memory are reported if its local process IDs are given."
                    + " No other broker is started unless --peers names it")
    private List<String> brokerOptions = List.of();

    @Mixin
    private Neighbors neighbors;

    @Spec
    private CommandSpec spec;

    private final Map<String, Target> external = new LinkedHashMap<>();
    private final Map<BrokerUnderTest, BrokerUnderTest.Running> running = new HashMap<>();
    private final Set<BrokerUnderTest> prepared = new HashSet<>();

    /** Runs it. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new Compare())
                .setExecutionExceptionHandler(Compare::report)
                .execute(args));
    }

    /** Prints the errors of a broker or of the command line without a stack trace. */
    private static int report(Exception e, CommandLine command, CommandLine.ParseResult parsed) throws Exception {
        if (!(e instanceof IOException || e instanceof IllegalArgumentException)) {
            throw e;
        }
        command.getErr()
                .println("bench: " + (e instanceof FileSystemException || e.getMessage() == null ? e : e.getMessage()));
        return 1;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (only != null && only.contains(Neighbors.NAME)) {
            return runNeighbors();
        }
        if (only != null && only.contains(SecuredFleet.NAME)) {
            return runSecuredFleet();
        }
        if (only != null && only.contains(FleetRestart.NAME)) {
            return runFleetRestart();
        }
        if (isQuick) {
            peers = List.of(
                    "rmqtt", "rmqtt-equipped", "rmqtt-small", "rmqtt-cold", "rmqtt-new", "rmqtt-ram", "mosquitto");
            only = only == null ? QUICK : only;
            CommandLine.ParseResult given = spec.commandLine().getParseResult();
            rounds = given.hasMatchedOption("--rounds") ? rounds : 2;
            seconds = given.hasMatchedOption("--seconds") ? seconds : 3;
        }
        Map<String, Workload> all = Workload.all();
        if (!brokerOptions.isEmpty()) {
            selectExternalBrokers(all);
        }
        List<String> names = only == null
                ? List.copyOf(all.keySet())
                : only.stream().flatMap(name -> family(all.keySet(), name)).toList();
        if (!all.keySet().containsAll(names)) {
            throw new IllegalArgumentException("unknown workload; expected one of " + String.join(", ", all.keySet())
                    + (external.isEmpty()
                            ? ", " + Neighbors.NAME + ", " + SecuredFleet.NAME + ", " + FleetRestart.NAME
                            : ""));
        }
        Path folder = Files.createTempDirectory("rmqtt-bench");
        Brokers known = new Brokers(home.toAbsolutePath().normalize(), folder, heap);
        List<BrokerUnderTest> brokers = known.of(peers.stream()
                .filter(peer -> names.stream().anyMatch(name -> all.get(name).isFor(peer)))
                .toList());
        for (Path baseline : baselines) {
            brokers.addAll(known.baselines(baseline.toAbsolutePath().normalize(), peers));
        }
        List<FigureTable> tables = new ArrayList<>();
        for (String name : names) {
            tables.add(compare(all.get(name), brokers));
        }
        for (BrokerUnderTest.Running broker : running.values()) {
            broker.close();
        }
        ProcessFolders.delete(folder);
        tables.forEach(FigureTable::print);
        if (isQuick) {
            new RecordedFigures(home.resolve("testing/org.rmqtt.bench/figures.tsv"))
                    .compare(tables, home.resolve("testing/org.rmqtt.bench/target/figures.tsv"));
        }
        return 0;
    }

    private int runNeighbors() throws IOException, InterruptedException {
        CommandLine.ParseResult given = spec.commandLine().getParseResult();
        if (only.size() > 1
                || Stream.of("--broker", "--baseline", "--quick", "--rounds").anyMatch(given::hasMatchedOption)) {
            throw new IllegalArgumentException(
                    "neighbors cannot be combined with other workloads, --broker, --baseline, --quick or --rounds");
        }
        Path directory = Files.createTempDirectory("rmqtt-bench");
        TlsFiles tls = new TlsFiles(directory);
        tls.make();
        NeighborSettings settings = new NeighborSettings(
                home.toAbsolutePath().normalize(),
                directory,
                heap,
                warmUp,
                given.hasMatchedOption("--seconds") ? seconds : Neighbors.SECONDS,
                tls.certificate(TlsFiles.Kind.RSA),
                tls.key(TlsFiles.Kind.RSA),
                tls.client());
        if (!neighbors.run(settings, peers)) {
            System.out.println("The brokers' logs are in " + directory);
            return 1;
        }
        ProcessFolders.delete(directory);
        return 0;
    }

    /** The build of each selected broker, by the broker's name. */
    private Map<String, Path> fleetBrokers(String workload, List<String> known) {
        List<String> selected = spec.commandLine().getParseResult().hasMatchedOption("--peers") ? peers : known;
        if (only.size() > 1 || isQuick || !brokerOptions.isEmpty() || !known.containsAll(selected)) {
            throw new IllegalArgumentException(
                    workload + " cannot be combined with other workloads, --broker or --quick, and its peers are "
                            + String.join(", ", known));
        }
        Map<String, Path> trees = new LinkedHashMap<>();
        for (String peer : selected) {
            trees.put(peer, home.toAbsolutePath());
            if (peer.startsWith("rmqtt")) {
                baselines.forEach(tree -> trees.put(Brokers.baselineName(peer, tree), tree.toAbsolutePath()));
            }
        }
        return trees;
    }

    private int runFleetRestart() throws IOException {
        Map<String, Path> trees = fleetBrokers(FleetRestart.NAME, FleetRestart.PEERS);
        FigureTable table = new FigureTable(FleetRestart.NAME, List.copyOf(trees.keySet()));
        Map<String, FleetRestart> fleets = new LinkedHashMap<>();
        try {
            for (Map.Entry<String, Path> broker : trees.entrySet()) {
                FleetRestart fleet = new FleetRestart(Brokers.variant(broker.getKey()), broker.getValue(), heap);
                fleets.put(broker.getKey(), fleet);
                say(FleetRestart.NAME + " new devices " + broker.getKey(), fleet.run());
            }
            for (int round = 1; round <= rounds; round++) {
                for (Map.Entry<String, FleetRestart> fleet : fleets.entrySet()) {
                    Map<String, Double> results = fleet.getValue().run();
                    table.add(fleet.getKey(), results);
                    say(FleetRestart.NAME + " round " + round + " " + fleet.getKey(), results);
                }
            }
        } finally {
            for (FleetRestart fleet : fleets.values()) {
                fleet.close();
            }
        }
        table.print();
        return 0;
    }

    private int runSecuredFleet() throws IOException {
        Map<String, Path> trees = fleetBrokers(SecuredFleet.NAME, SecuredFleet.PEERS);
        SecuredFleet fleet = new SecuredFleet(heap, seconds);
        FigureTable table = new FigureTable(SecuredFleet.NAME, List.copyOf(trees.keySet()));
        for (int round = 1; round <= rounds; round++) {
            for (Map.Entry<String, Path> broker : trees.entrySet()) {
                Map<String, Double> results = fleet.run(Brokers.variant(broker.getKey()), broker.getValue());
                table.add(broker.getKey(), results);
                say(SecuredFleet.NAME + " round " + round + " " + broker.getKey(), results);
            }
        }
        table.print();
        return 0;
    }

    /** Also removes the workloads that cannot run against them. */
    private void selectExternalBrokers(Map<String, Workload> workloads) {
        if (isQuick) {
            throw new IllegalArgumentException("--broker cannot be combined with --quick");
        }
        for (String option : brokerOptions) {
            Target target =
                    ExternalBroker.parse(option, System.getenv().getOrDefault(ExternalBroker.PASSWORD_VARIABLE, ""));
            if (external.put(target.subscribeAt().toString(), target) != null) {
                throw new IllegalArgumentException("--broker names " + target.subscribeAt() + " twice");
            }
        }
        if (!spec.commandLine().getParseResult().hasMatchedOption("--peers")) {
            peers = List.of();
        }
        workloads.values().removeIf(workload -> !workload.supportsExternalBrokers());
    }

    /** The workloads whose names begin with a word; else the word itself. */
    private static Stream<String> family(Set<String> names, String word) {
        List<String> found =
                names.stream().filter(name -> name.startsWith(word + "-")).toList();
        return found.isEmpty() ? Stream.of(word) : found.stream();
    }

    private FigureTable compare(Workload workload, List<BrokerUnderTest> brokers) throws IOException {
        List<BrokerUnderTest> able =
                brokers.stream().filter(broker -> workload.isFor(broker.name())).toList();
        FigureTable table = new FigureTable(
                workload.name(),
                Stream.concat(external.keySet().stream(), able.stream().map(BrokerUnderTest::name))
                        .toList());
        for (int round = 1; round <= rounds; round++) {
            for (Map.Entry<String, Target> broker : external.entrySet()) {
                Map<String, Double> figures = once(workload, broker.getValue());
                table.add(broker.getKey(), figures);
                say(workload.name() + " round " + round + " " + broker.getKey(), figures);
            }
            for (BrokerUnderTest broker : able) {
                Map<String, Double> figures = once(workload, broker);
                table.add(broker.name(), figures);
                say(workload.name() + " round " + round + " " + broker.name(), figures);
            }
        }
        return table;
    }

    private static void say(String run, Map<String, Double> figures) {
        figures.forEach((name, value) -> {
            if (!value.isNaN()) {
                System.out.printf(Locale.ROOT, "%-32s %-40s %12.2f%n", run, name, value);
            }
        });
    }

    private Map<String, Double> once(Workload workload, Target target) throws IOException {
        try {
            return ((Workload.NetworkRun) workload.run()).against(target, warmUp, seconds);
        } catch (IOException | IllegalStateException e) {
            throw new IOException(workload.name() + " failed on " + target.subscribeAt() + ": " + e.getMessage(), e);
        }
    }

    private Map<String, Double> once(Workload workload, BrokerUnderTest broker) throws IOException {
        if (workload.fresh()) {
            BrokerUnderTest.Running old = running.remove(broker);
            if (old != null) {
                old.close();
            }
            prepare(broker);
            broker.deleteData();
            try (BrokerUnderTest.Running fresh = broker.start()) {
                return workload.run().on(fresh, warmUp, seconds);
            }
        }
        if (!running.containsKey(broker)) {
            running.put(broker, broker.start());
        }
        return workload.run().on(running.get(broker), warmUp, seconds);
    }

    /** Lets it run once, so that each start that is measured finds what a broker leaves behind for the next one. */
    private void prepare(BrokerUnderTest broker) throws IOException {
        if (prepared.add(broker)) {
            try (BrokerUnderTest.Running first = broker.start()) {
                first.settle();
            }
        }
    }
}
