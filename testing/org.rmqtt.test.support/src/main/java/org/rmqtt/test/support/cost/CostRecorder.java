package org.rmqtt.test.support.cost;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Records the cost of each top-level test class in {@code target/test-costs}, as a line of tab-separated values: class, wall time
 * in ms, CPU time in ms, JVM starts. A JVM runs one class at a time, so all that it and its descendants use is charged to that class.
 */
public final class CostRecorder implements TestExecutionListener {
    /** A report entry with this key restarts the measurement of its class, to exclude the wait for a lock. */
    public static final String RESTART = "rmqtt.cost.restart";

    private final Map<TestIdentifier, Sample> started = new ConcurrentHashMap<>();
    private final Path directory;

    private record Sample(String className, long nanos, long cpuMillis, int jvmStarts) {
        static Sample take(String className) {
            return new Sample(className, System.nanoTime(), CpuTime.millis(), JvmStarts.count());
        }
    }

    /** Called by JUnit's service loader, in the module's directory. */
    public CostRecorder() {
        this(Path.of("target", "test-costs"));
    }

    /** Writes to another directory. */
    public CostRecorder(Path directory) {
        this.directory = directory;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        // A nested class is charged to the class around it.
        if (started.isEmpty() && test.getSource().orElse(null) instanceof ClassSource source) {
            started.put(test, Sample.take(source.getClassName()));
        }
    }

    @Override
    public void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
        if (entry.getKeyValuePairs().containsKey(RESTART)) {
            started.computeIfPresent(test, (key, sample) -> Sample.take(sample.className()));
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Sample start = started.remove(test);
        if (start == null) {
            return;
        }
        Sample end = Sample.take(start.className());
        String line = String.join(
                "\t",
                start.className(),
                Long.toString(TimeUnit.NANOSECONDS.toMillis(end.nanos() - start.nanos())),
                Long.toString(Math.max(0, end.cpuMillis() - start.cpuMillis())),
                Integer.toString(end.jvmStarts() - start.jvmStarts()));
        // A class may have tests of two engines, such as Jupiter and jqwik.
        String engine = test.getUniqueIdObject().getEngineId().orElseThrow();
        try {
            Files.createDirectories(directory);
            Files.writeString(directory.resolve(start.className() + "-" + engine + ".tsv"), line + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
