package org.rmqtt.runtime.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.runtime.plugin.TestNode.jar;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWiring;
import org.rmqtt.api.broker.PluginMonitor;
import org.rmqtt.runtime.plugin.PluginStatus.State;
import org.rmqtt.runtime.plugin.ScriptedPlugin.Behavior;
import org.rmqtt.runtime.plugin.ScriptedPlugin.Point;
import org.rmqtt.runtime.plugin.ScriptedPlugin.Script;
import org.rmqtt.test.support.Await;

/** Each step of the lifecycle, for each source and each behavior. A slow plug-in is the innocent twin of one that hangs. */
class LifecycleTest {
    private static final String NAME = "demo";
    private static final String STOP_TIMED_OUT =
            "Plug-in demo 1.0.0 did not stop in time: the deactivation timed out .*ScriptedPlugin.*";

    enum Source {
        SHIPPED,
        DEPLOYED
    }

    @TempDir
    Path directory;

    private TestNode node;

    @BeforeEach
    void start() throws Exception {
        node = new TestNode(directory);
        node.await(node.boot(Duration.ZERO));
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
        System.clearProperty(LifecycleCalls.EXIT_CODE);
    }

    static Stream<Arguments> stops() {
        return Stream.of(Source.values())
                .flatMap(source -> Stream.of(Behavior.values()).map(behavior -> Arguments.of(source, behavior)));
    }

    static Stream<Arguments> starts() {
        return stops().map(Arguments::get)
                .flatMap(each -> Stream.of(Point.START, Point.LOAD)
                        // nothing interrupts the plug-in's own thread
                        .filter(point ->
                                point == Point.START || (each[1] != Behavior.STUCK && each[1] != Behavior.SOUND))
                        .map(point -> Arguments.of(each[0], each[1], point)));
    }

    private static byte[] authenticator(int version) throws IOException {
        return jar(NAME, version, PluginKind.SECURITY, "RMQTT-Awaited: true");
    }

    private Future<?> introduce(Source source) throws Exception {
        if (source == Source.SHIPPED) {
            node.ship(NAME, authenticator(1));
            return TestNode.inBackground(() -> node.plugins.start(NAME));
        }
        node.deploy(NAME, authenticator(1));
        return CompletableFuture.completedFuture(null);
    }

    private void runFirstVersion(Source source) throws Exception {
        node.await(introduce(source));
        node.awaitState(NAME, 1, State.READY);
        if (source == Source.DEPLOYED) {
            node.awaitStored(NAME, 1);
        }
    }

    private void restartNode() throws Exception {
        node.close();
        node = new TestNode(directory);
    }

    private void assertOthersAreDeployed(int version) throws IOException {
        node.deploy("bystander", jar("bystander", version, PluginKind.OTHER));
        node.awaitStored("bystander", version);
    }

    /** Lets a plug-in that blocks use nearly all of its time, and then return or miss the deadline. */
    private void play(Script script) throws Exception {
        node.await(script.reached());
        if (script.behavior() == Behavior.SOUND || script.behavior() == Behavior.THROWING) {
            return;
        }
        State state = switch (script.point()) {
            case START -> State.STARTING;
            case LOAD, REPORT -> State.WAITING;
            case STOP -> State.STOPPING;
        };
        node.awaitState(NAME, script.version(), state);
        Duration rest = Duration.ofHours(1);
        node.elapse(TestNode.DEADLINE.minus(rest));
        node.lifecycle.calls().enforceDeadlines();
        if (script.point() != Point.STOP) {
            assertOthersAreDeployed(1);
        }
        assertThat(node.alarms()).isEmpty();
        if (script.behavior() == Behavior.SLOW) {
            script.released().complete(null);
        } else {
            node.elapse(
                    TestNode.DEADLINE.minus(node.plugins.observe(NAME).status().age()));
            if (script.point() == Point.STOP) {
                assertOthersAreDeployed(1);
            }
        }
    }

    private static String reason(Behavior behavior) {
        return behavior == Behavior.THROWING ? ".*a bug.*" : ".*timed out after.*";
    }

    /** A first version that is late stays installed, and is ready when its server is back. */
    private void assertFirstVersion(Script script) {
        if (!script.behavior().succeeds()) {
            node.awaitAlarm("demo: " + reason(script.behavior()));
        }
        if (script.behavior() != Behavior.THROWING) {
            script.released().complete(null);
            node.awaitState(NAME, 1, State.READY);
            node.awaitAlarm("");
        }
    }

    @ParameterizedTest
    @MethodSource("starts")
    void aFirstStartEndsReadyOrWithAnAlarm(Source source, Behavior behavior, Point point) throws Exception {
        Script script = node.script(NAME, 1, point, behavior);
        Future<?> request = introduce(source);
        play(script);

        node.until("the request is answered", request::isDone);
        assertFirstVersion(script);
    }

    @ParameterizedTest
    @MethodSource("starts")
    void aRestartAdmitsNoClientBeforeASecurityPluginIsReady(Source source, Behavior behavior, Point point)
            throws Exception {
        runFirstVersion(source);
        restartNode();
        Script script = node.script(NAME, 1, point, behavior);
        Duration timeout = behavior.missesDeadline() ? Duration.ZERO : Duration.ofHours(1);
        Future<?> boot = source == Source.SHIPPED ? node.boot(timeout, NAME) : node.boot(timeout);
        if (behavior == Behavior.SLOW) {
            assertOthersAreDeployed(0);
            assertThat(boot).isNotDone();
        }
        play(script);

        node.await(boot);
        assertThat(node.late.refusal().isEmpty()).isEqualTo(behavior.succeeds());
        assertFirstVersion(script);
        assertThat(node.late.refusal().isPresent()).isEqualTo(behavior == Behavior.THROWING);
    }

    @ParameterizedTest
    @MethodSource("starts")
    @CsvSource("DEPLOYED, STUCK, REPORT")
    void anUpdateIsKeptOnlyIfItIsReadyInTime(Source source, Behavior behavior, Point point) throws Exception {
        runFirstVersion(source);
        Script script = node.script(NAME, 2, point, behavior);
        node.deploy(NAME, authenticator(2));
        play(script);

        if (behavior.succeeds()) {
            node.awaitStored(NAME, 2);
            assertThat(node.alarms()).isEmpty();
        } else {
            node.awaitAlarm("demo.jar: " + reason(behavior) + "version 1.0.0 stays in use.*");
        }
        node.awaitState(NAME, behavior.succeeds() ? 2 : 1, State.READY);
    }

    @ParameterizedTest
    @MethodSource("stops")
    void anUpdateSucceedsHoweverTheOldVersionStops(Source source, Behavior behavior) throws Exception {
        runFirstVersion(source);
        Script script = node.script(NAME, 1, Point.STOP, behavior);
        node.deploy(NAME, authenticator(2));
        play(script);

        node.awaitState(NAME, 2, State.READY);
        assertThat(node.alarms()).matches(behavior.missesDeadline() ? STOP_TIMED_OUT : "");
    }

    @ParameterizedTest
    @CsvSource({"1, STOP", "2, START"})
    void aStuckBundleThatReturnsLeavesItsReplacementAlone(int stuckVersion, Point point) throws Exception {
        runFirstVersion(Source.DEPLOYED);
        Script script = node.script(NAME, stuckVersion, point, Behavior.STUCK);
        node.deploy(NAME, authenticator(2));
        play(script);
        node.awaitState(NAME, stuckVersion == 1 ? 2 : 1, State.READY);
        node.deploy(NAME, authenticator(3));
        node.awaitStored(NAME, 3);
        Bundle replacement = node.bundle(NAME).orElseThrow();
        LifecycleCall activation = node.lifecycle.calls().last(replacement);

        script.released().complete(null);
        node.awaitStuckBundlesGone();
        assertOthersAreDeployed(2);

        assertThat(node.lifecycle.calls().last(replacement)).isSameAs(activation);
        assertThat(node.lifecycle.status(replacement).state()).isEqualTo(State.READY);
    }

    @ParameterizedTest
    @MethodSource("stops")
    void aRemovalEndsHoweverThePluginStops(Source source, Behavior behavior) throws Exception {
        runFirstVersion(source);
        Script script = node.script(NAME, 1, Point.STOP, behavior);
        Future<?> request = TestNode.inBackground(
                source == Source.SHIPPED ? () -> node.plugins.stop(NAME) : () -> node.undeploy(NAME));
        play(script);

        node.until("the request is answered", request::isDone);
        node.awaitAlarm(behavior.missesDeadline() ? STOP_TIMED_OUT : "");
        if (source == Source.SHIPPED) {
            node.awaitState(NAME, 1, behavior == Behavior.STUCK ? State.STOPPING : State.STOPPED);
        } else {
            node.until("the bundle is gone", () -> node.bundle(NAME).isEmpty());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SECURITY", "STORAGE", "OTHER"})
    void aBlockedActivatorWithoutTheHeaderRefusesClientsOnlyForSecurity(PluginKind kind) throws Exception {
        node.deploy(NAME, jar(NAME, 1, kind));
        restartNode();
        Script script = node.script(NAME, 1, Point.START, Behavior.HANGING);
        Future<?> boot = node.boot(Duration.ofHours(1));
        play(script);

        node.await(boot);
        assertThat(node.late.refusal().isPresent()).isEqualTo(kind == PluginKind.SECURITY);
        node.undeploy(NAME);
        node.until("clients are admitted", () -> node.late.refusal().isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"HANGING", "STUCK"})
    void aLibraryIsUpdatedAlthoughOneOfItsUsersDoesNotStop(Behavior behavior) throws Exception {
        node.deploy("library", jar("library", 1, null, "Export-Package: lib;version=1"));
        for (String name : List.of("user", NAME)) {
            node.deploy(name, jar(name, 1, PluginKind.OTHER, "Import-Package: lib"));
            node.awaitStored(name, 1);
        }
        Script script = node.script(NAME, 1, Point.STOP, behavior);
        node.deploy("library", jar("library", 2, null, "Export-Package: lib;version=2"));
        play(script);

        node.awaitStored("library", 2);
        node.awaitState("user", 1, State.READY);
        assertThat(node.alarms()).matches(STOP_TIMED_OUT);
        script.released().complete(null);
        for (String name : List.of("user", NAME)) {
            node.until(
                    name + " uses the new library", () -> importedVersions(name).equals(List.of(2)));
            node.awaitState(name, 1, State.READY);
        }
    }

    @Test
    void aUserThatStopsDuringTheRefreshOfTheOthersStartsOnlyWithTheNewLibrary() throws Exception {
        node.deploy("library", jar("library", 1, null, "Export-Package: lib;version=1"));
        for (String name : List.of("user", NAME)) {
            node.deploy(name, jar(name, 1, PluginKind.OTHER, "Import-Package: lib"));
            node.awaitStored(name, 1);
        }
        Bundle other = node.bundle("user").orElseThrow();
        Bundle late = node.bundle(NAME).orElseThrow();
        Script script = node.script(NAME, 1, Point.STOP, Behavior.STUCK);
        List<Integer> startedWith = new CopyOnWriteArrayList<>();
        SynchronousBundleListener listener = event -> {
            if (event.getType() == BundleEvent.UNRESOLVED && event.getBundle().equals(other)) {
                script.released().complete(null);
                Await.until("it has stopped", () -> node.lifecycle.calls().running(late) == null);
            } else if (event.getType() == BundleEvent.STARTING
                    && event.getBundle().equals(late)) {
                startedWith.addAll(importedVersions(NAME));
            }
        };
        node.context.addBundleListener(listener);

        node.deploy("library", jar("library", 2, null, "Export-Package: lib;version=2"));
        play(script);

        node.until(NAME + " starts with the new library", () -> startedWith.contains(2));
        assertThat(startedWith).containsExactly(2);
    }

    private List<Integer> importedVersions(String name) {
        return node
                .bundle(name)
                .map(bundle -> bundle.adapt(BundleWiring.class))
                .map(wiring -> wiring.getRequiredWires(BundleRevision.PACKAGE_NAMESPACE))
                .orElse(List.of())
                .stream()
                .map(wire -> wire.getProvider().getVersion().getMajor())
                .toList();
    }

    @Test
    void aStoragePluginIsNeitherInterruptedNorReplacedWhileItStops() throws Exception {
        node.deploy(NAME, jar(NAME, 1, PluginKind.STORAGE));
        node.awaitStored(NAME, 1);
        Script script = node.script(NAME, 1, Point.STOP, Behavior.HANGING);
        node.deploy(NAME, jar(NAME, 2, PluginKind.STORAGE));
        play(script);

        node.awaitAlarm(STOP_TIMED_OUT);
        assertOthersAreDeployed(2);
        assertThat(node.plugins.observe(NAME).status().state()).isEqualTo(State.STOPPING);
        script.released().complete(null);
        node.awaitStored(NAME, 2);
    }

    @Test
    void aStopFromTheWebConsoleHasTheSameDeadline() throws Exception {
        runFirstVersion(Source.DEPLOYED);
        Script script = node.script(NAME, 1, Point.STOP, Behavior.HANGING);
        Future<?> request = TestNode.inBackground(node.bundle(NAME).orElseThrow()::stop);
        play(script);

        node.until("the request is answered", request::isDone);
        node.awaitState(NAME, 1, State.STOPPED);
        assertThat(node.alarms()).matches(STOP_TIMED_OUT);
    }

    @ParameterizedTest
    @EnumSource(names = {"START", "STOP"})
    void aShutdownInterruptsACallThatHangs(Point point) throws Exception {
        Script script = node.script(NAME, 1, point, Behavior.HANGING);
        node.deploy(NAME, authenticator(1));
        if (point == Point.START) {
            node.await(script.reached());
        } else {
            node.awaitStored(NAME, 1);
        }
        node.await(TestNode.inBackground(node::stopDeployer));

        Future<?> shutdown = node.beginShutdown();
        node.await(script.reached());
        if (point == Point.STOP) {
            node.elapse(TestNode.DEADLINE);
        }
        node.await(shutdown);
        assertThat(System.getProperty(LifecycleCalls.EXIT_CODE)).isEqualTo(point == Point.STOP ? "1" : null);
    }

    @Test
    void aShutdownLeavesAPluginItsWholeDeadline() throws Exception {
        Script script = node.script(NAME, 1, Point.STOP, Behavior.SLOW);
        runFirstVersion(Source.DEPLOYED);
        node.await(TestNode.inBackground(node::stopDeployer));
        Future<?> shutdown = node.beginShutdown();
        node.await(script.reached());

        node.elapse(TestNode.DEADLINE.minusHours(1));
        node.lifecycle.calls().enforceDeadlines();

        assertThat(node.lifecycle.calls().conditions()).isEmpty();
        assertThat(shutdown).isNotDone();
        script.released().complete(null);
        node.await(shutdown);
        assertThat(System.getProperty(LifecycleCalls.EXIT_CODE)).isNull();
    }

    @ParameterizedTest
    @EnumSource
    void anAcceptedUpdateIsRolledBackWhenItsFirstCallFailsToLink(Source source) throws Exception {
        runFirstVersion(source);
        node.deploy(NAME, authenticator(2));
        node.awaitStored(NAME, 2);

        node.lifecycle.setMonitor((PluginMonitor) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PluginMonitor.class},
                (proxy, method, arguments) -> node.bundle(NAME)
                        .filter(bundle -> bundle.getVersion().getMajor() == 2)
                        .map(bundle -> "NoSuchMethodError")));

        node.awaitAlarm("demo.jar: NoSuchMethodError; version 1.0.0 stays in use.*");
        node.awaitState(NAME, 1, State.READY);
        restartNode();
        node.await(node.boot(Duration.ZERO, NAME));
        node.awaitState(NAME, 1, State.READY);
    }
}
