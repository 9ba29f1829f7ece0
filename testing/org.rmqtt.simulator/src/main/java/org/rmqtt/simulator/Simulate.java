package org.rmqtt.simulator;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.rmqtt.simulator.kernel.Dice;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The command line of the simulator. */
@CommandLine.Command(
        name = "simulate",
        description = "Runs real brokers under simulated faults. The same arguments always give the same trace hash.",
        sortOptions = false)
public final class Simulate implements Callable<Integer> {
    /** Only the first failures are shrunk, since each takes several runs. */
    private static final int MAX_SHRUNK = 3;

    private static final int PROGRESS_RUNS = 500;

    @Option(
            names = "--seed",
            description = "Seed of the first run; it is incremented for each further run. Default: 1.")
    private long seed = 1;

    @Option(names = "--runs", description = "Number of runs. Default: 1.")
    private int runs = 1;

    @Option(
            names = "--with",
            split = ",",
            paramLabel = "KIND",
            description = "Enables fault kinds: ${COMPLETION-CANDIDATES}.")
    private List<FaultKind> with = new ArrayList<>();

    @Option(names = "--without", split = ",", paramLabel = "KIND", description = "Disables fault kinds.")
    private List<FaultKind> without = new ArrayList<>();

    @Option(
            names = "--skip",
            split = ",",
            paramLabel = "N",
            description = "Omits the faults at these zero-based indexes from each schedule.")
    private Set<Integer> skipped = new TreeSet<>();

    @Option(names = "--queues", description = "Runs the workload of work queues instead of that of sessions.")
    private boolean runsQueues;

    @Option(names = "--zones", description = "Destroys whole zones of six nodes, instead of injecting the fault kinds.")
    private boolean losesZones;

    @Option(
            names = "--parties",
            description = "Runs one well-behaved party without faults, and fails if a guard acts against it.")
    private boolean runsParties;

    @Option(names = "--stop-after", paramLabel = "N", description = "Stops after N failed runs.")
    private int maxFailures = Integer.MAX_VALUE;

    @Option(names = "--no-shrink", description = "Reports failures without looking for the faults that they need.")
    private boolean skipsShrinking;

    @Option(names = "--verbose", description = "Prints every fault, command, log line and packet.")
    private boolean isVerbose;

    @Option(
            names = "--coverage",
            description = "Prints how many runs have reached each rare path and log line of the broker.")
    private boolean showsCoverage;

    @Option(names = "--help", usageHelp = true, description = "Prints this help.")
    private boolean showsHelp;

    private final PrintStream out;

    Simulate(PrintStream out) {
        this.out = out;
    }

    /** Exits with 0 if all runs pass, 1 if any fails, and 2 for a wrong command line. */
    public static void main(String[] arguments) {
        System.exit(run(System.out, arguments));
    }

    static int run(PrintStream out, String... arguments) {
        return new CommandLine(new Simulate(out)).execute(arguments);
    }

    @Override
    public Integer call() {
        Set<FaultKind> kinds = FaultKind.defaults();
        kinds.addAll(with);
        without.forEach(kinds::remove);
        if (kinds.isEmpty() || runs < 1) {
            out.println("At least one run and one fault kind are required.");
            return CommandLine.ExitCode.USAGE;
        }
        if (!runsParties) {
            out.println("Fault kinds: " + kinds + "; off: " + EnumSet.complementOf(EnumSet.copyOf(kinds)));
        }
        Map<String, Integer> reached = new TreeMap<>();
        long hash = 0;
        long deliveries = 0;
        int failed = 0;
        int done = 0;
        for (; done < runs && failed < maxFailures; done++) {
            Simulation.Result result = simulate(seed + done, kinds, skipped, isVerbose);
            hash = Dice.mix(hash) ^ result.traceHash();
            deliveries += result.deliveries();
            result.reached().forEach(line -> reached.merge(line, 1, Integer::sum));
            if (result.failure() != null) {
                failed++;
                report(seed + done, kinds, result, !isVerbose && !skipsShrinking && failed <= MAX_SHRUNK);
            }
            if ((done + 1) % PROGRESS_RUNS == 0) {
                System.err.printf("%d of %d runs done, %d failed%n", done + 1, runs, failed);
            }
        }
        if (showsCoverage) {
            reached.forEach((line, count) -> out.printf("%7d  %s%n", count, line));
            out.println(deliveries + " messages delivered");
        }
        out.printf("%d runs, %d failed, trace %016x%n", done, failed, hash);
        return failed == 0 ? 0 : 1;
    }

    private Simulation.Result simulate(long oneSeed, Set<FaultKind> kinds, Set<Integer> omitted, boolean narrates) {
        if (runsParties) {
            PartySimulation simulation = new PartySimulation(oneSeed);
            return (narrates ? simulation.narrateTo(out::println) : simulation).run();
        }
        if (losesZones) {
            ZoneSimulation simulation = new ZoneSimulation(oneSeed);
            return (narrates ? simulation.narrateTo(out::println) : simulation).run();
        }
        if (runsQueues) {
            QueueSimulation simulation = new QueueSimulation(oneSeed, kinds, omitted);
            return (narrates ? simulation.narrateTo(out::println) : simulation).run();
        }
        Simulation simulation = new Simulation(oneSeed, kinds, omitted);
        return (narrates ? simulation.narrateTo(out::println) : simulation).run();
    }

    private void report(long failedSeed, Set<FaultKind> kinds, Simulation.Result result, boolean shrinks) {
        Set<Integer> needless = new TreeSet<>(skipped);
        for (int i = 0; shrinks && i < result.faults(); i++) {
            if (needless.add(i)
                    && !simulate(failedSeed, kinds, needless, false).kind().equals(result.kind())) {
                needless.remove(i);
            }
        }
        out.println("Seed " + failedSeed + " failed: " + result.failure().getMessage());
        out.println("  replay%s: run/simulate --seed %d%s%s%s%s --verbose"
                .formatted(
                        runsParties
                                ? ""
                                : " with %d of %d faults".formatted(result.faults() - needless.size(), result.faults()),
                        failedSeed,
                        (runsQueues ? " --queues" : "")
                                + (losesZones ? " --zones" : "")
                                + (runsParties ? " --parties" : ""),
                        option("--with", with),
                        option("--without", without),
                        option("--skip", needless)));
        if (isVerbose) {
            result.failure().printStackTrace(out);
        }
    }

    private static String option(String name, Collection<?> values) {
        return values.isEmpty()
                ? ""
                : values.stream().map(Object::toString).collect(Collectors.joining(",", " " + name + " ", ""));
    }
}
