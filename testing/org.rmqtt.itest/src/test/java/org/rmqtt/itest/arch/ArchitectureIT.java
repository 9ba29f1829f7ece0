package org.rmqtt.itest.arch;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.test.support.SourceTree;

/** The shape of the code: no package cycles, imports in one direction, Netty where it belongs, a core that can be simulated. */
@Tag("long")
class ArchitectureIT {
    private static final String CLUSTER = "org.rmqtt.core.cluster..";
    private static final String BROKER = "org.rmqtt.core.broker";
    private static final String BROADCAST = "org.rmqtt.core.broadcast";

    /** The main classes of every module. */
    private static final JavaClasses ALL = importModules();

    /** The core without its one adapter package, and the modules that it runs. */
    private static final DescribedPredicate<JavaClass> SIMULATED = resideInAnyPackage(
                    "org.rmqtt.core..", "org.rmqtt.state..", "org.rmqtt.topic.tree..", "org.rmqtt.wire.codec..")
            .and(resideOutsideOfPackage("org.rmqtt.core.loop.."));

    /** Each pattern matches {@code Class.member}, with the class that is accessed or one of its supertypes. */
    private static final Pattern CLOCKS = anyOf(
            "System.(nanoTime|currentTimeMillis)",
            "(Temporal|MonthDay).now",
            "InstantSource.(system|tick).*",
            "Calendar.getInstance",
            "Date.<init>\\(\\)");

    private static final Pattern THREADS = anyOf(
            "Thread.(<init>|start|sleep|join)",
            "(Executors|ThreadPoolExecutor|ForkJoinPool|ForkJoinTask|LockSupport|Timer)\\..*",
            "TimeUnit.(sleep|timedJoin|timedWait)",
            "CompletableFuture.(orTimeout|completeOnTimeout|delayedExecutor)");

    private static final Pattern BLOCKING = anyOf(
            "Future.(get|join)",
            "(CountDownLatch|CyclicBarrier|Phaser|Exchanger|Condition)\\..*",
            "Semaphore.acquire.*",
            "BlockingQueue.(take|put)",
            "ExecutorService.(awaitTermination|invokeAll|invokeAny)",
            "Object.wait\\((long(,int)?)?\\)");

    private static final Pattern UNSEEDED = anyOf(
            "(ThreadLocalRandom|SecureRandom)\\..*",
            "(Random|SplittableRandom).<init>\\(\\)",
            "RandomGenerator.(getDefault|of)",
            "UUID.randomUUID",
            "(Math|StrictMath).random",
            "Collections.shuffle\\(List\\)");

    private static JavaClasses importModules() {
        return new ClassFileImporter()
                .importPaths(SourceTree.modules().stream()
                        .map(module -> module.resolve("target/classes/org/rmqtt"))
                        .filter(Files::isDirectory)
                        .toList());
    }

    /** The parameter list is optional in a pattern. */
    private static Pattern anyOf(String... members) {
        return Pattern.compile("(" + String.join("|", members) + ")(\\(.*\\))?");
    }

    @Test
    void everyModuleWithCodeIsChecked() throws IOException {
        assertThat(SourceTree.modules().stream()
                        .filter(module -> Files.isDirectory(module.resolve("src/main/java/org/rmqtt"))))
                .isNotEmpty()
                .allSatisfy(module ->
                        assertThat(module.resolve("target/classes/org/rmqtt")).isDirectory());
    }

    /** {@code AlarmKindsIT} checks that the declared kinds are documented. */
    @Test
    void theAlarmsThatAreRaisedAreTheDeclaredOnes() {
        String finding = "org.rmqtt.alarms.Finding";
        String string = String.class.getName();
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName(AlarmSource.Condition.class.getName())
                .and()
                .doNotHaveFullyQualifiedName(finding)
                .should()
                .callConstructor(AlarmSource.Condition.class, String.class, String.class, String.class)
                .orShould()
                .callConstructor(finding, string, string, string, string)
                .because("the kind must be an AlarmKind")
                .check(ALL);
        JavaClass kinds = ALL.get(AlarmKind.class);
        assertThat(AlarmKind.values())
                .allMatch(kind -> kinds.getField(kind.name()).getAccessesToSelf().stream()
                        .anyMatch(access -> !access.getOriginOwner().equals(kinds)));
    }

    @Test
    void packagesAreFreeOfCycles() {
        slices().matching("org.rmqtt.(**)").should().beFreeOfCycles().check(ALL);
    }

    /** The simulator replays a seed only if all of these come from the injected {@code Environment}. */
    @Test
    void theCoreHasNoClocksThreadsBlockingOrRandomnessOfItsOwn() {
        noClasses()
                .that(SIMULATED)
                .and()
                // its seed is a system property in a simulation
                .doNotHaveSimpleName("LevelBits")
                .should()
                .accessTargetWhere(describe("it bypasses the Environment", ArchitectureIT::bypassesTheEnvironment))
                .check(ALL);
    }

    /** These compute ages and expiries, which a step of the system clock must not change. */
    @Test
    void pluginsComputeDurationsFromTheBrokerTime() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "org.rmqtt.ban..",
                        "org.rmqtt.flapping..",
                        "org.rmqtt.bridge",
                        "org.rmqtt.bridge.mqtt..",
                        "org.rmqtt.link..",
                        "org.rmqtt.queue..",
                        "org.rmqtt.message.storage..",
                        "org.rmqtt.http.api.login..",
                        "org.rmqtt.transport..")
                .should()
                .accessTargetWhere(describe(
                        "it reads the system clock instead of BrokerTime",
                        access -> access.getTargetOwner().isEquivalentTo(System.class)
                                && access.getName().equals("currentTimeMillis")))
                .check(ALL);
    }

    @Test
    void theRuleAgainstBypassingTheEnvironmentFindsEachKind() {
        JavaClass sample = new ClassFileImporter().importClass(Nondeterministic.class);

        assertThat(sample.getMethods())
                .isNotEmpty()
                .allSatisfy(method -> assertThat(
                                method.getAccessesFromSelf().stream().anyMatch(ArchitectureIT::bypassesTheEnvironment))
                        .as(method.getName())
                        .isEqualTo(!method.getName().equals("allowed")));
    }

    private static boolean bypassesTheEnvironment(JavaAccess<?> access) {
        JavaClass owner = access.getTargetOwner();
        String parameters = access.getTarget() instanceof CodeUnitAccessTarget unit
                ? unit.getRawParameterTypes().stream()
                        .map(JavaClass::getSimpleName)
                        .collect(joining(",", "(", ")"))
                : "";
        return Stream.of(List.of(owner), owner.getAllRawSuperclasses(), owner.getAllRawInterfaces())
                .flatMap(Collection::stream)
                .filter(type -> type.getPackageName().startsWith("java."))
                .map(type -> type.getSimpleName() + "." + access.getName() + parameters)
                .anyMatch(member -> Stream.of(CLOCKS, THREADS, BLOCKING, UNSEEDED)
                        .anyMatch(forbidden -> forbidden.matcher(member).matches()));
    }

    @Test
    void onlyCompositionRootsUseTheSystemEnvironment() {
        noClasses()
                .that(SIMULATED)
                .and()
                .haveNameNotMatching(".*\\.(BrokerComponent|PlainBroker)(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("org.rmqtt.core.loop.SystemEnvironment")
                .check(ALL);
    }

    @Test
    void theKernelDoesNotKnowTheCluster() {
        noClasses()
                .that()
                .resideOutsideOfPackages(CLUSTER, BROKER, BROADCAST, "org.rmqtt.simulator..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(CLUSTER, BROADCAST)
                .check(ALL);
    }

    /** Its own helpers get what they use instead. */
    @Test
    void onlyBrokerAndBroadcastHoldACluster() {
        String cluster = "org.rmqtt.core.cluster.Cluster";
        noClasses()
                .that()
                .resideOutsideOfPackages(BROKER, BROADCAST, "org.rmqtt.simulator..")
                .and()
                .doNotHaveFullyQualifiedName(cluster)
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName(cluster)
                .check(ALL);
        fields().that().areDeclaredIn(cluster).should().bePrivate().check(ALL);
    }

    @Test
    void theDiagramOfKernelAndClusterNamesEachPackageOfTheCore() throws IOException {
        String page = Files.readString(SourceTree.root().resolve("ARCHITECTURE.md"));
        String diagram = page.substring(page.indexOf("## Kernel and cluster")).split("```", -1)[1];

        assertThat(diagram.split("[^a-z/]+", -1))
                .containsAll(ALL.stream()
                        .filter(type -> !type.getSimpleName().equals("package-info"))
                        .map(JavaClass::getPackageName)
                        .filter(name -> name.startsWith("org.rmqtt.core."))
                        .map(name -> name.substring("org.rmqtt.core.".length()).replace('.', '/'))
                        .distinct()
                        .toList());
    }

    /** An inbox works without a cluster, and replication without sessions. */
    @ParameterizedTest
    @CsvSource({
        "env, env",
        "topic, topic",
        "limits.capacity, env|limits.capacity",
        "journal, env|limits.capacity|journal",
        "inbox, env|journal|limits.memory|metrics|routing|delivery|inbox",
        "cluster.replication, env|limits.capacity|cluster.flow|journal|limits.memory|log|inbox|cluster.replication"
    })
    void packagesDependOnLowerOnesOnly(String name, String allowed) {
        noClasses()
                .that()
                .resideInAPackage("org.rmqtt.core." + name)
                .should()
                .dependOnClassesThat()
                .haveNameMatching("org\\.rmqtt\\.core\\.(?!(" + allowed + ")\\.).*")
                .check(ALL);
    }

    @Test
    void theCoreUsesNettyForItsLoopsOnly() {
        noClasses()
                .that(SIMULATED)
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty..")
                .check(ALL);
    }

    @Test
    void theStateMachineReadsNoClockAndDoesNoInput() {
        noClasses()
                .that()
                .resideInAPackage("org.rmqtt.state..")
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .check(ALL);
        // images are written and read beside the state; what applies commands knows of no stream and no thread
        noClasses()
                .that()
                .resideInAPackage("org.rmqtt.state..")
                .and()
                .haveNameNotMatching(
                        ".*\\.(StateImage|StateReader|StateData|BrokerState|CommandCodec|CopyCounts|Subscribe(Reader|Writer))")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.io..", "java.nio..", "java.util.concurrent..")
                .check(ALL);
    }

    /** A component that waits delays the configuration of all others, and SCR gives up binding its services. */
    @Test
    void noComponentWaitsDuringActivationOrModification() {
        assertThat(ActivationWaits.in(
                        ALL,
                        Set.of(
                                // at most a second, for SCR's own thread, so that the next client sees a core plug-in
                                // switched
                                "CoreParts.await",
                                // until the plug-in's deadline, so that a change of the list has taken effect on return
                                "LifecycleCalls.run",
                                // once per process, for its own threads to start
                                "NettyLoops.<init>",
                                // no messages exist yet
                                "RetainerComponent.initStorageType",
                                // accepts only IP addresses
                                "Network.parse")))
                .isEmpty();
    }

    /** From Java 25 on it has a single thread on two processors, and any plug-in may block that. */
    @Test
    void nothingWaitsForTheCommonPool() {
        noClasses()
                .that()
                .resideOutsideOfPackages("org.rmqtt.bench..", "org.rmqtt.framework.test..")
                .should()
                .callMethodWhere(describe("the common pool does the work", ArchitectureIT::usesTheCommonPool))
                .check(ALL);
    }

    private static boolean usesTheCommonPool(JavaMethodCall call) {
        String name = call.getName();
        return name.matches("commonPool|parallel|parallelStream")
                || call.getTargetOwner().isAssignableTo(CompletionStage.class)
                        && name.matches(".*Async|delayedExecutor")
                        && call.getTarget().getRawParameterTypes().stream()
                                .noneMatch(type -> type.isEquivalentTo(Executor.class));
    }

    @Test
    void theConfigurationBundleDependsOnTheApiAndSupportOnly() {
        noClasses()
                .that()
                .resideInAPackage("org.rmqtt.config..")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("org\\.rmqtt\\.(?!(api|config|support.(toml|jar|link|file|backup))\\.).*")
                .check(ALL);
    }

    /** Constants are inlined, so the class files are searched: no string begins with the name of a plug-in or with its PID. */
    @Test
    void theConfigurationBundleNamesNoPlugIn() throws IOException {
        List<String> plugins = new ArrayList<>();
        for (Path bnd : SourceTree.modules().stream()
                .map(module -> module.resolve("bnd.bnd"))
                .filter(Files::exists)
                .toList()) {
            Files.readAllLines(bnd).stream()
                    .filter(line -> line.startsWith("RMQTT-Plugin:"))
                    .forEach(line ->
                            plugins.addAll(List.of(line.split(":")[1].strip().split("\\s*,\\s*"))));
        }
        assertThat(plugins).contains("rmqtt-acl", "rmqtt-bridge-ingress-mqtt");
        Pattern named = Pattern.compile(plugins.stream()
                .flatMap(plugin -> Stream.of(plugin, KeyCatalog.pid(plugin)))
                .map(Pattern::quote)
                // a string constant is the tag 1 and two bytes of length
                .collect(joining("|", "(?s)\\x01..(", ")")));
        try (JarFile jar = new JarFile(BrokerProcess.bundle("org.rmqtt.config").toFile())) {
            assertThat(jar.stream().filter(entry -> entry.getName().endsWith(".class")))
                    .isNotEmpty()
                    .allSatisfy(entry -> {
                        assertThat(entry.getName()).startsWith("org/rmqtt/config/");
                        String bytes = new String(jar.getInputStream(entry).readAllBytes(), ISO_8859_1);
                        assertThat(named.matcher(bytes).results().map(found -> found.group(1)))
                                .as(entry.getName())
                                .isEmpty();
                    });
        }
    }

    /** The packages below {@code org.rmqtt} that each one may use, besides the API and itself. */
    @ParameterizedTest
    @CsvSource({
        "transport.., ''",
        "topic.tree.., ''",
        "dashboard.., ''",
        "wire.., ''",
        "support.., ''",
        "state.., wire",
        "core.., state|wire",
        "cluster.grpc.., ''",
        "cluster.raft.., support.file|lib.ratis",
        "alarms.., support.file",
        "http.api.., alarms.service|support.backup|support.file|support.jar|support.hash|support.login|support.link",
        "message.storage.., session.storage|wire",
        "bridge, bridge.settings|expression",
        "bridge.settings, expression"
    })
    void modulesMeetInTheApi(String name, String others) {
        String own = name.endsWith("..") ? name.replace("..", "") : name + "(?=.[A-Z])";
        noClasses()
                .that()
                .resideInAPackage("org.rmqtt." + name)
                .should()
                .dependOnClassesThat()
                .haveNameMatching("org\\.rmqtt\\.(?!(api|" + own + "|" + others + ")\\.).*")
                .check(ALL);
    }

    /** An update would fix only one of the copies. The launcher and the tests of the framework are no shipped bundles. */
    @Test
    void noBundleCopiesThePackagesOfAnotherModule() throws IOException {
        for (Path module : SourceTree.modules()) {
            Path bnd = module.resolve("bnd.bnd");
            if (Files.exists(bnd) && !module.toString().matches(".*(launcher|framework.test)")) {
                assertThat(Files.readAllLines(bnd))
                        .as("%s", bnd)
                        .noneMatch(line -> line.matches("-conditionalpackage.*org.rmqtt.*"));
            }
        }
    }

    /** Except for the classes that it exported in the level 4 build, and the keys that the Pulsar jar of that build needs. */
    @Test
    void theBridgeEngineNamesNoBridge() throws IOException {
        Pattern kind = Pattern.compile("(?i)kafka|pulsar|nats|reduct|influx|gress-|sql");
        String released = "org/rmqtt/bridge/settings/(Kafka|Nats|Pulsar|Reduct|Sink)Keys[$.].*";
        try (JarFile jar = new JarFile(BrokerProcess.bundle("org.rmqtt.bridge").toFile())) {
            assertThat(jar.getManifest()
                            .getMainAttributes()
                            .getValue("RMQTT-Keys")
                            .split(",", -1))
                    .filteredOn(clause -> kind.matcher(clause).find())
                    .hasSize(2)
                    .allMatch(clause -> clause.contains("PulsarKeys"));
            assertThat(jar.stream().map(entry -> entry.getName()).filter(name -> !name.matches(released)))
                    .noneMatch(kind.asPredicate());
        }
    }

    @Test
    void theTopLevelHasOnlyTheModulesOfTheDesign() {
        assertThat(SourceTree.modules().stream()
                        .map(module ->
                                SourceTree.root().relativize(module).getName(0).toString()))
                .containsOnly(
                        "cnf",
                        "run",
                        "org.rmqtt.api",
                        "org.rmqtt.core",
                        "org.rmqtt.transport",
                        "org.rmqtt.topic.tree",
                        "org.rmqtt.cluster.raft",
                        "org.rmqtt.cluster.grpc",
                        "extensions",
                        "platform",
                        "sdk",
                        "testing");
    }
}
