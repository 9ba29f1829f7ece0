package org.rmqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import aQute.bnd.differ.Baseline;
import aQute.bnd.differ.DiffPluginImpl;
import aQute.bnd.osgi.Jar;
import aQute.bnd.osgi.Processor;
import aQute.bnd.service.diff.Delta;
import aQute.bnd.service.diff.Diff;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Runs bnd's baseline check of the built bundle against {@code cnf/baseline}. bnd's Maven plug-in needs the baseline in
 * a Maven repository, and accepts a breaking change that comes with a new major version.
 */
class BaselineIT {
    private static final File BASELINE = new File(System.getProperty("rmqtt.baseline"));
    private static final File BUILT = new File(System.getProperty("rmqtt.api"));

    @Test
    void theApiIsCompatibleWithTheBaseline() throws Exception {
        try (Jar built = new Jar(BUILT);
                Jar baseline = new Jar(BASELINE)) {
            assertThat(violations(built, baseline)).isEmpty();
        }
    }

    @Test
    void aRemovedTypeIsABreakingChange() throws Exception {
        try (Jar baseline = new Jar(BASELINE)) {
            assertThat(violations(withoutAddressing(), baseline))
                    .singleElement()
                    .asString()
                    .contains("Breaking change", "org.rmqtt.api.plugin.Addressing");
        }
    }

    @Test
    void anAddedTypeNeedsANewMinorVersion() throws Exception {
        try (Jar baseline = new Jar(BASELINE)) {
            assertThat(violations(baseline, withoutAddressing()))
                    .singleElement()
                    .asString()
                    .contains("org.rmqtt.api.plugin", "raise its @Version");
        }
    }

    private static Jar withoutAddressing() throws Exception {
        Jar jar = new Jar(BASELINE);
        jar.remove("org/rmqtt/api/plugin/Addressing.class");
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
        List<? extends Diff> causes =
                diff.getChildren().stream().filter(BaselineIT::isBreaking).toList();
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
