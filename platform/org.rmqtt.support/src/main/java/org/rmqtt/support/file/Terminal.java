package org.rmqtt.support.file;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Tells whether a person is at the standard streams. */
public final class Terminal {
    private Terminal() {}

    /** Whether both standard input and standard output are a terminal. */
    @SuppressWarnings("SystemConsoleNull") // it is null without a terminal
    public static boolean isAttached() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    /** Whether standard output is a terminal that no log records, so that a secret may be shown there. */
    public static boolean isOutputUnlogged() {
        Optional<String> device = outputDevice("self");
        boolean isTerminal =
                device.map(name -> name.matches("/dev/(pts/\\d+|tty\\w*)")).orElseGet(Terminal::isAttached);
        // the runtime of a container logs the output of its first process, also with docker run -t
        return isTerminal && (device.isEmpty() || !device.equals(outputDevice("1")));
    }

    /** Empty on other systems than Linux, and for a process of another user. */
    private static Optional<String> outputDevice(String process) {
        try {
            return Optional.of(
                    Files.readSymbolicLink(Path.of("/proc", process, "fd/1")).toString());
        } catch (IOException | UnsupportedOperationException e) {
            return Optional.empty();
        }
    }
}
