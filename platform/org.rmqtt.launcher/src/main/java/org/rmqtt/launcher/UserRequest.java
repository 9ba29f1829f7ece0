package org.rmqtt.launcher;

import java.io.IOException;
import java.io.PrintStream;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;

/** {@code rmqttd user add}: runs the shell command of that name on a running node. */
record UserRequest(String name) implements ToolRequest {
    private static final int USAGE_ERROR = 2;

    @Override
    public int send(Path dataDir, PrintStream out, PrintStream err) throws IOException {
        // The shell's protocol cannot carry them. The node checks the other rules.
        if (name.chars().anyMatch(Character::isISOControl)) {
            err.println("rmqttd: a user name must have no control character");
            return USAGE_ERROR;
        }
        Path shell = dataDir.resolve("shell");
        if (Files.notExists(shell)) {
            throw new IOException(notRunning(dataDir));
        }
        if (!Files.isReadable(shell)) {
            throw new IOException(shell + ": permission denied; run this command as the broker's user or as root");
        }
        try {
            return new ShellRequest("user add " + ShellRequest.literal(name), "").send(dataDir, out, err);
        } catch (ConnectException e) {
            throw new IOException(notRunning(dataDir), e);
        }
    }

    private static String notRunning(Path dataDir) {
        return "no node with an enabled shell is running on the data directory " + dataDir
                + ". Start the broker, or select it with --data-dir. To add a user to the password file of a stopped"
                + " broker, run: rmqttd passwd FILE --generate NAME";
    }
}
