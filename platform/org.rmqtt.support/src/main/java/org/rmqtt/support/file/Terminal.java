package org.rmqtt.support.file;

import java.io.Console;

/** Tells whether a person is at the standard streams. */
public final class Terminal {
    private Terminal() {}

    /** Whether both standard input and standard output are a terminal. */
    @SuppressWarnings("SystemConsoleNull") // it is null without a terminal
    public static boolean isAttached() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }
}
