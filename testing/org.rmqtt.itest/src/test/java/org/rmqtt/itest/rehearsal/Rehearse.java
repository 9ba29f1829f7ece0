package org.rmqtt.itest.rehearsal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.itest.deploy.Containers;
import org.rmqtt.itest.fixture.BrokerProcess;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The program behind {@code run/rehearse}. */
@Command(
        name = "run/rehearse",
        showDefaultValues = true,
        description = "Applies operator steps in seeded random order to each shipped deployment, under traffic.")
public final class Rehearse implements Callable<Integer> {
    private static final String OPTIMIZING_COMPILER =
            "-XX:TieredStopAtLevel=4 -XX:CICompilerCount=2 -XX:Tier4InvocationThreshold=50000"
                    + " -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000";

    @Option(names = "--seed", description = "Decides the steps and their nodes, but not the timing.")
    long seed = 1;

    @Option(names = "--steps", description = "The number of steps, divided among the deployments.")
    int steps = 40;

    @Option(names = "--deployment", split = ",", description = "The deployments to run.")
    List<Deployment> deployments = List.of(Deployment.values());

    @Option(names = "--play", split = ",", description = "Runs exactly these steps.")
    List<Step> play = List.of();

    @Option(names = "--skip", split = ",", description = "Switches steps off.")
    List<Step> skip = List.of();

    @Option(
            names = "--full",
            description = "Adds the fill-* steps. If other steps run, it first queues ten times the heap, and creates"
                    + " 1,900 sessions.")
    boolean isFull;

    @Option(names = "--heap", description = "The heap of each node with --full, in MB.")
    int heap = 512;

    @Option(
            names = "--connect-limit",
            description = "The longest wait for a CONNACK on the other nodes, in milliseconds.")
    long connectLimit = 2000;

    @Option(names = "--help", usageHelp = true, description = "Prints this help.")
    boolean help;

    private int performed;

    private Rehearse() {}

    /** Exits with 1 after a violation. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Rehearse())
                .registerConverter(Step.class, Step::named)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        if (!isFull && play.stream().anyMatch(Step::fills)) {
            System.err.println("The fill-* steps need --full");
            return CommandLine.ExitCode.USAGE;
        }
        int violations = 0;
        for (int i = 0; i < deployments.size(); i++) {
            Deployment deployment = deployments.get(i);
            List<Step> plan = play.isEmpty()
                    ? plan(deployment, (steps + i) / deployments.size())
                    : play.stream()
                            .filter(step -> step.appliesTo().test(deployment))
                            .toList();
            violations += plan.isEmpty() || rehearse(deployment, plan) ? 0 : 1;
        }
        System.out.println(performed + " steps, " + violations + " violations");
        return Math.min(1, violations);
    }

    private List<Step> plan(Deployment deployment, int count) {
        Random random = new Random(31 * seed + deployment.name().hashCode());
        List<Step> deck = Step.ALL.stream()
                .filter(step -> step.appliesTo().test(deployment) && !skip.contains(step) && (isFull || !step.fills()))
                .flatMap(step -> Collections.nCopies(step.weight(), step).stream())
                .collect(Collectors.toCollection(ArrayList::new));
        List<Step> plan = new ArrayList<>();
        Step upgrade = Step.named(Step.UPGRADE);
        Step downgrade = Step.named(Step.DOWNGRADE);
        if (!skip.contains(upgrade)) {
            plan.addAll(skip.contains(downgrade) ? List.of(upgrade) : List.of(upgrade, downgrade, upgrade));
        }
        while (plan.size() < count && !deck.isEmpty()) {
            Collections.shuffle(deck, random);
            plan.addAll(deck);
        }
        return plan.stream().limit(count).toList();
    }

    /** Ends at the first violation, because the model no longer describes the deployment. */
    private boolean rehearse(Deployment deployment, List<Step> plan) throws Exception {
        Path directory = Files.createTempDirectory("rehearsal");
        // as in production, the young generation has its default share, and C2 compiles the ciphers
        String javaOptions = isFull ? "-Xmx%dm -Xmn%dm %s".formatted(heap, heap / 3, OPTIMIZING_COMPILER) : "";
        Site site =
                new Site(deployment, directory, Map.of(Containers.DOWN_TIMEOUT, "5s", "RMQTT_JAVA_OPTS", javaOptions));
        Ballast ballast = new Ballast(heap);
        boolean hasBallast = isFull && !plan.stream().allMatch(Step::fills);
        if (plan.stream().anyMatch(Step::fills)) {
            FillSteps.configure(site.production);
        }
        Thread onInterrupt = new Thread(() -> closeQuietly(site));
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        int started = 0;
        try (Rehearsal rehearsal = new Rehearsal(site, new Random(seed), Duration.ofMillis(connectLimit))) {
            rehearsal.start(
                    plan.get(0).name().equals(Step.UPGRADE) ? ReleaseSteps.previousRelease() : BrokerProcess.root());
            if (hasBallast) {
                ballast.load(site);
            }
            for (Step step : plan) {
                System.out.printf("%tT %s %d %s", System.currentTimeMillis(), deployment, ++started, step);
                long millis = rehearsal.perform(step);
                System.out.println(millis == 0 ? "" : ": CONNECT took at most " + millis + " ms");
            }
            if (hasBallast) {
                ballast.verify(site);
            }
        } catch (Exception | AssertionError e) {
            System.out.println("\nViolation: " + e);
            Stream.of(e.getStackTrace())
                    .filter(frame -> frame.getClassName().startsWith(getClass().getPackageName()))
                    .limit(3)
                    .forEach(frame -> System.out.println("  at " + frame));
            System.out.printf(
                    "Logs and data: %s%nReplay: run/rehearse --seed %d --deployment %s%s --play %s%n",
                    directory,
                    seed,
                    deployment,
                    isFull ? " --full --heap " + heap : "",
                    plan.stream().limit(Math.max(1, started)).map(Step::name).collect(Collectors.joining(",")));
            return false;
        } finally {
            performed += started;
            Runtime.getRuntime().removeShutdownHook(onInterrupt);
        }
        new ProcessBuilder("rm", "-rf", directory.toString()).start().waitFor();
        return true;
    }

    private static void closeQuietly(Site site) {
        try {
            site.close();
        } catch (IOException e) {
            System.err.println("Failed to delete the network namespaces: " + e);
        }
    }
}
