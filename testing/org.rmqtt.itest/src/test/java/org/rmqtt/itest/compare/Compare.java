package org.rmqtt.itest.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.rmqtt.test.support.SourceTree;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The program behind {@code run/compare}. */
@Command(
        name = "run/compare",
        showDefaultValues = true,
        description = "Runs the same seeded workloads against this build, Mosquitto and earlier builds.")
public final class Compare implements Callable<Integer> {
    @Option(names = "--seed", description = "The seed of the first workload. The others have the following seeds.")
    long seed = 1;

    @Option(names = "--workloads", description = "The number of workloads.")
    int count = 27;

    @Option(names = "--with", paramLabel = "BUILD", description = "Also compares with a commit or a built source tree.")
    List<String> references = new ArrayList<>();

    @Option(
            names = "--build",
            paramLabel = "BUILD",
            description = "Judges a commit or a built source tree instead of this build.")
    String judged;

    @Option(names = "--client", split = ",", description = "Skips the seeds of other kinds of clients.")
    List<ClientKind> kinds = List.of(ClientKind.values());

    @Option(names = "--config", split = ",", description = "Skips the seeds of other configurations.")
    List<Configuration> configurations = List.of(Configuration.values());

    @Option(names = "--parallel", description = "How many workloads overlap. Use 1 to compare times.")
    int parallel = 8;

    @Option(
            names = "--applications",
            arity = "0..1",
            split = ",",
            paramLabel = "NAME",
            description = "Runs real programs instead of workloads: all, or some of ${COMPLETION-CANDIDATES}. "
                    + "Of the other options, only --build applies.")
    List<Application> applications;

    @Option(names = "--help", usageHelp = true, description = "Prints this help.")
    boolean help;

    private Compare() {}

    /** Exits with 1 if the judged build has a defect in a count. */
    public static void main(String[] arguments) {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        System.exit(new CommandLine(new Compare())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        if (count < 1 || parallel < 1 || kinds.isEmpty() || configurations.isEmpty()) {
            System.err.println("--workloads and --parallel must be at least 1, and --client and --config need a value");
            return CommandLine.ExitCode.USAGE;
        }
        List<Build> builds = new ArrayList<>();
        try {
            builds.add(judged == null ? Build.at("this build", SourceTree.root()) : Build.named(judged));
            for (String reference : references) {
                builds.add(Build.named(reference));
            }
        } catch (IOException e) {
            System.err.println(e.getMessage());
            return CommandLine.ExitCode.USAGE;
        }
        if (applications != null) {
            return CompareApplications.run(
                    builds.get(0), applications.isEmpty() ? List.of(Application.values()) : applications);
        }
        return compare(builds) ? 0 : 1;
    }

    private boolean compare(List<Build> builds) throws Exception {
        List<Workload> workloads = LongStream.iterate(seed, previous -> previous + 1)
                .mapToObj(Workload::of)
                .filter(each -> kinds.contains(each.kind()) && configurations.contains(each.configuration()))
                .limit(count)
                .toList();
        String options = (judged == null ? "" : " --build " + judged)
                + references.stream().map(name -> " --with " + name).collect(Collectors.joining());
        Path directory = Files.createTempDirectory("compare");
        List<Result> results;
        try (Comparison comparison = new Comparison(directory, builds, parallel, Tolerance.STRICT)) {
            results = comparison.run(workloads, result -> System.out.println(result.report(options)));
        }
        long failed = results.stream().filter(Result::hasFailed).count();
        System.out.printf("total%n%s%n%d workloads, %d failed%n", Result.total(results), results.size(), failed);
        cleanUp(directory, failed == 0);
        return failed == 0;
    }

    /** Deletes the directory of a run that has passed. */
    static void cleanUp(Path directory, boolean hasPassed) throws IOException, InterruptedException {
        if (!hasPassed) {
            System.out.println("Logs and data: " + directory);
        } else {
            new ProcessBuilder("rm", "-rf", directory.toString()).start().waitFor();
        }
    }
}
