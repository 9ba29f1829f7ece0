package org.rmqtt.core.loop;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Reads the load of this process and of its machine. */
public final class ProcessLoad {

    private ProcessLoad() {}

    /** The CPU time of this process, divided by the number of processors that it may use. */
    public static long cpuNanos() {
        return ProcessHandle.current()
                        .info()
                        .totalCpuDuration()
                        .orElse(Duration.ZERO)
                        .toNanos()
                / Runtime.getRuntime().availableProcessors();
    }

    /** The CPU time of a thread; 0 if the JVM does not measure it. */
    public static long cpuNanos(Thread thread) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return threads.isThreadCpuTimeSupported() ? Math.max(0, threads.getThreadCpuTime(thread.threadId())) : 0;
    }

    /** The load average of the last minute; 0 on systems other than Linux. */
    public static double loadAverage() {
        try {
            String line = Files.readString(Path.of("/proc/loadavg"), US_ASCII);
            return Double.parseDouble(line.substring(0, Math.max(0, line.indexOf(' '))));
        } catch (IOException | NumberFormatException e) {
            return 0;
        }
    }
}
