package org.rmqtt.itest.arch;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.BrokerProcess;

/** The shape of the code: no package cycles, imports in one direction, Netty where it belongs. */
class ArchitectureIT {
    private static final JavaClasses ALL = new ClassFileImporter()
            .importPaths(List.of(
                            "api",
                            "core",
                            "transport",
                            "config",
                            "runtime",
                            "console",
                            "launcher",
                            "http.api",
                            "plugin.template")
                    .stream()
                    .map(bundle ->
                            BrokerProcess.root().resolve("org.rmqtt." + bundle).resolve("target/classes"))
                    .toArray(Path[]::new));

    @Test
    void packagesAreFreeOfCycles() {
        slices().matching("org.rmqtt.(**)").should().beFreeOfCycles().check(ALL);
    }

    @Test
    void theCoreUsesNettyForItsLoopsOnly() {
        noClasses()
                .that()
                .resideInAPackage("org.rmqtt.core..")
                .and()
                .resideOutsideOfPackage("org.rmqtt.core.loop..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty..")
                .check(ALL);
    }

    @Test
    void theStateMachineReadsNoClockAndDoesNoInput() {
        noClasses()
                .that()
                .resideInAPackage("org.rmqtt.core.state..")
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .check(ALL);
        // images are written and read beside the state; what applies commands knows of no stream and no thread
        noClasses()
                .that()
                .resideInAPackage("org.rmqtt.core.state..")
                .and()
                .haveNameNotMatching(
                        ".*\\.(StateImage|StateReader|StateData|BrokerState|CommandCodec|CopyCounts|Subscribe(Reader|Writer))")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.io..", "java.nio..", "java.util.concurrent..")
                .check(ALL);
    }

    /** From Java 25 on it has a single thread on two processors, and any plug-in may block that. */
    @Test
    void nothingWaitsForTheCommonPool() throws IOException {
        try (Stream<Path> modules = Files.list(BrokerProcess.root())) {
            List<Path> classes = modules.map(module -> module.resolve("target/classes"))
                    .filter(Files::isDirectory)
                    .toList();
            noClasses()
                    .that()
                    .resideOutsideOfPackages("org.rmqtt.bench..", "org.rmqtt.framework.test..")
                    .should()
                    .callMethodWhere(describe("the common pool does the work", ArchitectureIT::usesTheCommonPool))
                    .check(new ClassFileImporter().importPaths(classes));
        }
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
    void transportAndCoreMeetInTheApiOnly() {
        noClasses()
                .that()
                .resideInAPackage("org.rmqtt.transport..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rmqtt.core..")
                .check(ALL);
        noClasses()
                .that()
                .resideInAPackage("org.rmqtt.core..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rmqtt.transport..")
                .check(ALL);
    }
}
