package org.rmqtt.itest.arch;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.properties.HasAnnotations;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Tags;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.commons.annotation.Testable;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.SourceTree;

/** Rules for the tests themselves, so that {@code .ci/run} is repeatable and covers what the docs say it covers. */
@Tag("long")
class GateIT {
    private static JavaClasses tests;

    @BeforeAll
    static void importTests() throws IOException {
        tests = new ClassFileImporter()
                .importPaths(SourceTree.modules().stream()
                        .map(module -> module.resolve("target/test-classes"))
                        .filter(Files::isDirectory)
                        .toList());
    }

    @Test
    void testsDrawNoSeedsOfTheirOwn() {
        noClasses()
                .should()
                .callConstructor(Random.class)
                .orShould()
                .callConstructor(SplittableRandom.class)
                .orShould()
                .callMethod(Math.class, "random")
                .orShould()
                .callMethod(Collections.class, "shuffle", List.class)
                .because("the same commit must give the same result: use Seeds")
                .check(tests);
    }

    @Test
    void eachTestThatIsCitedForAnInvariantHasACaseOutsideTheSoakGroup() throws IOException {
        String page = Files.readString(BrokerProcess.root().resolve("testing/INVARIANTS.md"));
        List<String> cited = Pattern.compile("`(\\w+(?:IT|Test))`")
                .matcher(page)
                .results()
                .map(match -> match.group(1))
                .toList();

        assertThat(cited)
                .isNotEmpty()
                .isSubsetOf(tests.stream()
                        .filter(GateIT::runsInTheGate)
                        .map(JavaClass::getSimpleName)
                        .toList());
    }

    /** These guard acknowledged data. If the gate exceeds its budget, the time has to come from somewhere else. */
    @ParameterizedTest
    @CsvSource({
        "FaultIT, nodesAreKilledAndComeBack",
        "DiskFullIT, aNodeWhoseDiskIsFullKeepsItsClientsAndComesBackWhenThereIsRoom",
        "SnapshotIT, manySubscriptionsComeBackFromDiskAndGoToANodeWithAnEmptyOne",
        "RehearsalIT, aSecuredClusterSurvivesItsOperatorAndARestore",
        "SimulationTest, thePromisesHoldAndTheFaultsReachTheRarePaths",
        "BackgroundSeedsTest, thePromisesHoldUnderTheDefaultFaults",
        "ReleaseDataIT, everythingThatAReleaseHasStoredIsRecovered"
    })
    void theTestsOfDurabilityStayInTheGate(String className, String methodName) {
        assertThat(tests.stream()
                        .filter(type -> type.getSimpleName().equals(className))
                        .flatMap(GateIT::casesInTheGate))
                .contains(methodName);
    }

    private static boolean runsInTheGate(JavaClass type) {
        return casesInTheGate(type).findAny().isPresent();
    }

    private static Stream<String> casesInTheGate(JavaClass type) {
        return type.getMethods().stream()
                .filter(method -> method.isMetaAnnotatedWith(Testable.class) && !isSoak(type) && !isSoak(method))
                .map(method -> method.getName());
    }

    private static boolean isSoak(HasAnnotations<?> element) {
        return Stream.concat(
                        element.tryGetAnnotationOfType(Tag.class).stream(),
                        element.tryGetAnnotationOfType(Tags.class).stream().flatMap(tags -> Stream.of(tags.value())))
                .anyMatch(tag -> tag.value().equals("soak"));
    }

    /** So that {@code ./mvnw verify} needs only a JDK, and its result does not depend on what else is installed. */
    @Test
    void onlyTaggedTestsRunOtherPrograms() {
        List<String> startOnlyJava = List.of("EmbeddedIT", "FolderLockTest", "LoadLockTest");
        Set<String> starters = tests.stream()
                .filter(type -> !List.of("BrokerProcess", "ClusterNodes").contains(type.getSimpleName()))
                .filter(type -> uses(type, Set.of(ProcessBuilder.class.getName(), Tools.class.getName())))
                .map(JavaClass::getName)
                .collect(Collectors.toSet());

        assertThat(tests.stream()
                        .filter(type -> type.getName().matches("[^$]*(IT|Test)") && !type.isAnnotatedWith(Tag.class))
                        .filter(type -> starters.contains(type.getName())
                                || uses(type, starters)
                                || type.getMethodCallsFromSelf().stream()
                                        .anyMatch(call -> call.getTarget()
                                                .getFullName()
                                                .matches(".*\\.fixture\\..*\\.(signal|script|by|smallDisk)\\(.*")))
                        .map(JavaClass::getSimpleName))
                .containsExactlyInAnyOrderElementsOf(startOnlyJava);
    }

    private static boolean uses(JavaClass type, Set<String> classNames) {
        return type.getAccessesFromSelf().stream()
                .anyMatch(access -> classNames.contains(access.getTargetOwner().getName()));
    }
}
