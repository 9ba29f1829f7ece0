package org.rmqtt.test.support.cost;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Stream;

/** The CPU time of this process and its descendants. Descendants that have exited are included on Linux only. */
final class CpuTime {
    /** USER_HZ is 100 on every architecture that Java supports. */
    private static final long MILLIS_PER_TICK = 10;

    /** The index of utime among the fields after the command name. stime, cutime and cstime follow it: see proc(5). */
    private static final int UTIME = 11;

    private CpuTime() {}

    static long millis() {
        ProcessHandle self = ProcessHandle.current();
        return Stream.concat(Stream.of(self), self.descendants())
                .mapToLong(CpuTime::millis)
                .sum();
    }

    private static long millis(ProcessHandle process) {
        try {
            return parseStat(
                    Files.readString(Path.of("/proc/" + process.pid() + "/stat"), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
        }
    }

    static long parseStat(String stat) {
        // The command name may contain spaces and parentheses.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return MILLIS_PER_TICK
                * Arrays.stream(fields, UTIME, UTIME + 4)
                        .mapToLong(Long::parseLong)
                        .sum();
    }
}
