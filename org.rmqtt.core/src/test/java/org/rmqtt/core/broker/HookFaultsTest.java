package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.api.broker.PluginMonitor;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.core.broker.FaultyPlugin.Fault;
import org.rmqtt.core.broker.HookMatrix.Row;
import org.rmqtt.core.plugin.LoopWatchdog;
import org.rmqtt.core.plugin.TestHooks;
import org.rmqtt.test.support.SourceTree;

/** Every row of the {@link HookMatrix} against every kind of fault. */
class HookFaultsTest {
    /** Roles replace a part of the broker. Their errors are failures of storage or of the cluster, and have no fallback. */
    private static final Set<String> ROLES = Set.of(
            "CommandLog",
            "Journal",
            "JournalRecord",
            "PeerNetwork",
            "PeerNetworkFactory",
            "ResumableJournal",
            "TimedStore");

    /** The core implements these, or only other bundles call them. */
    private static final Set<String> NOT_CALLED_BY_THE_CORE = Set.of(
            "AlarmListener",
            "AlarmSource",
            "Backup",
            "BridgeControl",
            "BridgeTester",
            "ConfigScope",
            "Drainable",
            "IdentityProvider",
            "Owner",
            "PeerListener",
            "PluginFigures",
            "QueueControl",
            "Readiness",
            "SettingsCheck",
            "StateMachine",
            "SummaryVisitor",
            "ThrottleReporter");

    /** An interface that is neither sealed nor an annotation, with its annotations. */
    private static final Pattern INTERFACE = Pattern.compile("(?m)((?:^ *@.*\\n)*)^ *(public )?interface (\\w+)");

    private final HookScenarios scenarios = new HookScenarios();
    private final ExecutorService loop = Executors.newSingleThreadExecutor();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    @AfterEach
    void close() {
        released.complete(true);
        loop.shutdown();
        scenarios.close();
    }

    /** The interfaces of the API that plug-ins may implement. */
    private static Set<String> implementable() throws IOException {
        Set<String> names = new TreeSet<>();
        try (Stream<Path> files = Files.walk(SourceTree.module("org.rmqtt.api").resolve("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Matcher found = INTERFACE.matcher(Files.readString(file));
                while (found.find()) {
                    boolean isTopLevel = found.group(2) != null && file.endsWith(found.group(3) + ".java");
                    if (found.group(1).contains("@ConsumerType")
                            || (isTopLevel && !found.group(1).contains("@ProviderType"))) {
                        names.add(found.group(3));
                    }
                }
            }
        }
        return names;
    }

    @Test
    void everyMethodOfEveryExportedHookHasARow() throws IOException {
        List<Class<?>> hooks = List.of(FaultyPlugin.class.getInterfaces());
        assertThat(implementable())
                .filteredOn(name -> !ROLES.contains(name) && !NOT_CALLED_BY_THE_CORE.contains(name))
                .as("the exported hooks; add a new one to FaultyPlugin and HookMatrix")
                .hasSameElementsAs(hooks.stream().map(Class::getSimpleName).toList());
        assertThat(HookMatrix.ROWS.stream().map(row -> row.site.replaceFirst(" .*", "")))
                .hasSameElementsAs(hooks.stream()
                        .flatMap(hook -> Stream.of(hook.getDeclaredMethods())
                                .filter(method -> Modifier.isPublic(method.getModifiers())
                                        && !Modifier.isStatic(method.getModifiers()))
                                .map(method -> hook.getSimpleName() + "." + method.getName()))
                        .toList());
    }

    private static List<Named<Fault>> faultsOf(Row row) {
        List<Named<Fault>> faults = new ArrayList<>();
        for (Throwable thrown : List.of(
                new IllegalStateException(),
                new StackOverflowError(),
                new NoClassDefFoundError(),
                new AssertionError(),
                new IOException())) {
            faults.add(Named.of("throws " + thrown, result -> {
                throw thrown;
            }));
        }
        for (Object invalid : row.invalid) {
            faults.add(Named.of("returns %.80s".formatted(invalid), result -> invalid));
        }
        HookMatrix.Deferral later = row.deferral;
        if (later != null) {
            faults.add(Named.of("never completes", result -> later.of(new CompletableFuture<>())));
            faults.add(
                    Named.of("fails later", result -> later.of(CompletableFuture.failedStage(new AssertionError()))));
            faults.add(Named.of("has a broken stage", result -> later.of(new BrokenStage())));
            for (Object invalid : row.invalidLater) {
                faults.add(Named.of(
                        "completes with " + invalid, result -> later.of(CompletableFuture.completedFuture(invalid))));
            }
        }
        return faults;
    }

    private static final class BrokenStage extends CompletableFuture<Object> {
        @Override
        public CompletableFuture<Object> whenComplete(BiConsumer<? super Object, ? super Throwable> action) {
            throw new AssertionError();
        }
    }

    static Stream<Arguments> faults() {
        return HookMatrix.ROWS.stream().flatMap(row -> faultsOf(row).stream().map(fault -> Arguments.of(row, fault)));
    }

    static Stream<Row> rowsOnLoops() {
        return HookMatrix.ROWS.stream().filter(row -> row.isOnLoop);
    }

    private void expect(Row row, String outcome) {
        Supplier<String> seen = row.scenario.run(scenarios);
        if (row.deferral != null) {
            until(
                    "the outcome " + outcome,
                    () -> {
                        scenarios.node.settle();
                        return seen.get();
                    },
                    outcome::equals);
        }
        assertThat(seen.get()).isEqualTo(outcome);
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("faults")
    void aFaultAffectsOnlyItsCallAndIsCounted(Row row, Fault fault) {
        scenarios.plugin.arm(row.site, fault);
        expect(row, row.faulty);
        until("the error is counted", () -> scenarios.faults().errors() > 0);

        expect(row, row.healthy);
        assertThat(scenarios.faults().errors()).isOne();
        assertThat(scenarios.node.broker.runtime().counters()).containsEntry("plugin.failures", 1L);
    }

    @ParameterizedTest
    @MethodSource("rowsOnLoops")
    void aCallThatBlocksIsReportedUntilItReturns(Row row) throws Exception {
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        scenarios.plugin.arm(row.site, result -> {
            entered.complete(true);
            released.join();
            return result;
        });
        LoopWatchdog watchdog =
                new LoopWatchdog(scenarios.monitor, scenarios.node.all().subList(0, 1), thread -> 0);
        Future<?> scenario = loop.submit(() -> {
            scenarios.node.settle();
            expect(row, row.healthy);
            scenarios.node.settle();
        });
        until("the hook is called", entered::isDone);

        sample(watchdog, LoopWatchdog.STUCK_SECONDS + 2);
        assertThat(scenarios.monitor.stuckLoops())
                .extracting(PluginMonitor.StuckLoop::bundle)
                .containsExactly(FaultyPlugin.class.getName());

        released.complete(true);
        scenario.get();
        sample(watchdog, 1);
        assertThat(scenarios.monitor.stuckLoops()).isEmpty();
        assertThat(scenarios.faults().slowCalls()).isOne();
        assertThat(scenarios.faults().errors()).isZero();
    }

    private static void sample(LoopWatchdog watchdog, int seconds) {
        for (int i = 0; i < seconds * LoopWatchdog.SAMPLES_PER_SECOND; i++) {
            watchdog.sample();
        }
    }

    @Test
    void anInvalidTopicOrFilterOfAnInterceptorIsRejected() {
        scenarios.plugin.arm(
                "PublishInterceptor.onPublish CUSTOM",
                result -> Interception.replace(FaultyPlugin.MESSAGE.withTopic("#")));
        assertThat(scenarios.deliver().get()).isEqualTo("SUCCESS TOPIC_NAME_INVALID 0");

        scenarios.plugin.arm("FilterInterceptor.rewrite", result -> "#/a");
        assertThat(scenarios.deliver().get()).isEqualTo("TOPIC_FILTER_INVALID NO_MATCHING_SUBSCRIBERS 0");
    }

    @Test
    void listenersThatBlockDelayNoOtherListener() {
        for (int i = 0; i < 3; i++) {
            scenarios.node.broker.events().append(event -> released.join());
        }
        List<BrokerEvent> events = new CopyOnWriteArrayList<>();
        scenarios.node.broker.events().append(events::add);
        scenarios.connect();
        until("the event arrives", () -> !events.isEmpty());
    }

    @Test
    void aReviewThatFailsDoesNotHideTheRevocationOfAnotherAuthenticator() {
        try (SteppedNode node = new SteppedNode()) {
            node.broker.hooks().append(scenarios.plugin);
            node.broker.hooks().append(new RevokingAuthenticator());
            Object unknown = CompletableFuture.completedFuture(AuthDecision.UNKNOWN);
            scenarios.plugin.arm("Authenticator.authenticate", result -> unknown);
            SteppedClient client = new SteppedClient(node, "c", 0);

            scenarios.plugin.arm("Authenticator.review", result -> null);
            TestHooks.changeAuthenticators(node.broker.hooks());
            node.settle();
            assertThat(client.isClosed()).isTrue();
        }
    }

    private static final class RevokingAuthenticator implements Authenticator {
        @Override
        public CompletionStage<AuthDecision> authenticate(ClientInfo client, byte[] password) {
            return CompletableFuture.completedFuture(AuthDecision.ALLOW);
        }

        @Override
        public boolean looksAtAnonymous() {
            return true;
        }

        @Override
        public AuthDecision review(ClientInfo client, boolean letIn) {
            return AuthDecision.BAD_CREDENTIALS;
        }
    }

    @Test
    void anErrorInADeliveryStallsNoLaterMessageOfAnotherLoop() {
        SteppedNode node = scenarios.node;
        SteppedClient broken = new SteppedClient(node, "broken", 0).subscribe(List.of("bad"));
        SteppedClient healthy = new SteppedClient(node, "healthy", 0).subscribe(List.of("good"));
        SteppedClient remote = new SteppedClient(node, "remote", 1);
        node.settle();
        broken.beforeMessage = () -> {
            throw new StackOverflowError();
        };

        healthy.write("bad", "routed on its own loop", false);
        assertThatThrownBy(node::settle).isInstanceOf(StackOverflowError.class);
        remote.write("bad", "first of a batch", false);
        remote.write("good", "second of a batch", false);
        assertThatThrownBy(node::settle).isInstanceOf(StackOverflowError.class);
        remote.write("good", "later", false);
        node.settle();

        assertThat(healthy.messages).containsExactly("good=second of a batch", "good=later");
    }
}
