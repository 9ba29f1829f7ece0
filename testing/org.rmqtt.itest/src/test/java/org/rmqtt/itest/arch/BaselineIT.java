package org.rmqtt.itest.arch;

import static org.assertj.core.api.Assertions.assertThat;

import aQute.bnd.differ.Baseline;
import aQute.bnd.differ.DiffPluginImpl;
import aQute.bnd.osgi.Constants;
import aQute.bnd.osgi.Jar;
import aQute.bnd.osgi.Processor;
import aQute.bnd.service.diff.Delta;
import aQute.bnd.service.diff.Diff;
import aQute.bnd.service.diff.Type;
import aQute.bnd.version.VersionRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.test.support.SourceTree;

/**
 * Runs bnd's baseline check of all exported packages against the previous release. bnd's Maven plug-in needs the baseline
 * in a Maven repository, and accepts a breaking change that comes with a new major version.
 */
@Tag("long")
class BaselineIT {
    private static final Path BASELINE = SourceTree.root().resolve("cnf/baseline/api.jar.gz");
    private static final Path REMOVED = BASELINE.resolveSibling("removed.txt");
    private static final String SETTINGS = "org/rmqtt/bridge/settings/";

    private static ApiSurface built;

    @BeforeAll
    static void readBuild() throws IOException {
        built = new ApiSurface(BrokerProcess.jar());
    }

    @Test
    void theExportedClassesAreCompatibleWithThePreviousRelease() throws Exception {
        try (Jar current = built.current();
                Jar baseline = ApiSurface.read(BASELINE)) {
            assertThat(violations(current, baseline)).containsExactlyInAnyOrderElementsOf(Files.readAllLines(REMOVED));
        }
    }

    /** This includes the packages of Netty and the other third-party bundles that its optional jars import. */
    @Test
    void thePluginsOfThePreviousReleaseResolve() throws Exception {
        try (Jar baseline = ApiSurface.read(BASELINE)) {
            assertThat(ApiSurface.header(baseline.getManifest(), ApiSurface.REQUIRED))
                    .containsKeys("org.rmqtt.bridge.settings", "com.google.gson")
                    .allSatisfy((name, attributes) -> assertThat(built.versions(name.replace("~", "")))
                            .as("%s in %s", name, attributes.getVersion())
                            .anyMatch(new VersionRange(attributes.getVersion())::includes));
        }
    }

    @Test
    void aPackageForFriendsIsPromisedOnlyIfAnOptionalJarImportsIt() throws Exception {
        try (Jar baseline = built.baseline(List.of(BrokerProcess.bundle("org.rmqtt.auth.sql")))) {
            assertThat(ApiSurface.header(baseline.getManifest(), Constants.EXPORT_PACKAGE))
                    .containsKeys("org.rmqtt.wire.codec", "org.rmqtt.support.hash")
                    .doesNotContainKeys("org.rmqtt.state", "org.rmqtt.support.toml");
        }
    }

    @Test
    void aRemovedTypeIsABreakingChange() throws Exception {
        try (Jar all = bridgeSettings();
                Jar fewer = bridgeSettings()) {
            fewer.remove(SETTINGS + "PulsarKeys$Egress.class");
            assertThat(violations(fewer, all)).singleElement().asString().contains("Breaking change", "PulsarKeys");
        }
    }

    @Test
    void anAddedTypeNeedsANewMinorVersion() throws Exception {
        try (Jar all = bridgeSettings();
                Jar fewer = bridgeSettings()) {
            fewer.remove(SETTINGS + "PulsarKeys$Egress.class");
            assertThat(violations(all, fewer))
                    .singleElement()
                    .asString()
                    .contains("org.rmqtt.bridge.settings", "raise its @Version");
        }
    }

    private static Jar bridgeSettings() throws Exception {
        Jar jar = ApiSurface.read(BASELINE);
        List.copyOf(jar.getResources().keySet()).stream()
                .filter(name -> name.endsWith(".class") && !name.startsWith(SETTINGS))
                .forEach(jar::remove);
        return jar;
    }

    private static List<String> violations(Jar newer, Jar older) throws Exception {
        List<String> violations = new ArrayList<>();
        try (Processor reporter = new Processor()) {
            for (Baseline.Info info : new Baseline(reporter, new DiffPluginImpl()).baseline(newer, older, null)) {
                if (isBreaking(info.packageDiff)) {
                    addBreakingChanges(info.packageDiff, "Breaking change:", violations);
                } else if (info.mismatch) {
                    violations.add("Package %s has changed: raise its @Version from %s to %s"
                            .formatted(info.packageName, info.newerVersion, info.suggestedVersion));
                }
            }
            violations.addAll(reporter.getErrors());
        }
        return violations;
    }

    private static boolean isBreaking(Diff diff) {
        return diff.getDelta() == Delta.MAJOR || diff.getDelta() == Delta.REMOVED;
    }

    /** Descends to the members that cause the break. An addition is one if plug-ins have to implement it. */
    private static void addBreakingChanges(Diff diff, String parent, List<String> violations) {
        String path = parent + " " + diff.getName();
        if (diff.getDelta() != Delta.MAJOR) {
            violations.add(path + " (" + diff.getType() + " " + diff.getDelta() + ")");
            return;
        }
        List<? extends Diff> causes = diff.getChildren().stream()
                .filter(child -> isBreaking(child) && child.getType() != Type.VERSION)
                .toList();
        if (causes.isEmpty()) {
            List<String> changed = diff.getChildren().stream()
                    .filter(child -> child.getDelta() != Delta.UNCHANGED)
                    .map(child -> child.getName() + " " + child.getDelta())
                    .toList();
            violations.add(path + " " + changed);
        }
        causes.forEach(cause -> addBreakingChanges(cause, path, violations));
    }
}
