package org.rmqtt.support.file;

import java.io.Console;

/** Tells whether a person is at the standard streams. */
public final class Terminal {
    private Terminal() {}

    /** Whether both standard input and standard output are a terminal. Java 22 to 24 have a console for a pipe too. */
    @SuppressWarnings("SystemConsoleNull") // it is null in Java 17 and 25
    public static boolean isAttached() {
        Console console = System.console();
        try {
            return console != null
                    && Boolean.TRUE.equals(Console.class.getMethod("isTerminal").invoke(console));
        } catch (ReflectiveOperationException e) {
            return true;
        }
    }
}
