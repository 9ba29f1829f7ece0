package org.rmqtt.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.rmqtt.test.support.process.Commands;

/** Builds a library for {@code LD_PRELOAD} that prolongs each fsync. Needs Linux and a C compiler. */
final class SlowFsync {
    private static final String SOURCE = """
            #include <sys/syscall.h>
            #include <unistd.h>
            int fsync(int fd) { usleep(MICROS); return syscall(SYS_fsync, fd); }
            int fdatasync(int fd) { usleep(MICROS); return syscall(SYS_fdatasync, fd); }
            """;

    private SlowFsync() {}

    /** Returns the library, which is written to a directory. */
    static Path compile(Path directory, Duration delay) throws IOException {
        Path source = Files.writeString(directory.resolve("slow-fsync.c"), SOURCE);
        Path library = directory.resolve("slow-fsync.so");
        String micros = "-DMICROS=" + delay.toNanos() / 1000;
        Commands.run(new ProcessBuilder("cc", "-shared", "-fPIC", micros, "-o", library.toString(), source.toString()));
        return library;
    }
}
