package org.rmqtt.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** {@code rmqttd dashboard}. It asks through the shell, so it needs neither the HTTP server's address nor its certificate. */
record DashboardRequest() implements ToolRequest {
    private static final int UNKNOWN_COMMAND = 2;

    @Override
    public int send(Path dataDir, PrintStream out, PrintStream err) throws IOException {
        NodeDirectories.requireReadable(dataDir);
        if (!DataLock.isHeld(dataDir)) {
            throw new IOException(
                    "no node is running on the data directory " + dataDir + "; select one with --data-dir");
        } else if (!Files.isReadable(dataDir.resolve("shell"))) {
            throw new IOException("the node is running, but its shell is not available. Wait until it has started,"
                    + " set shell.enable = true, or sign in with the token in " + dataDir.resolve("admin-token"));
        }
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(answer, true, UTF_8);
        int status = new ShellRequest("dashboard", "").send(dataDir, both, both);
        if (status != 0) {
            throw new IOException(
                    status == UNKNOWN_COMMAND
                            ? "the plug-in rmqtt-http-api, which serves the dashboard, is not running"
                            : answer.toString(UTF_8).strip());
        }
        out.println(answer.toString(UTF_8).strip());
        return 0;
    }
}
