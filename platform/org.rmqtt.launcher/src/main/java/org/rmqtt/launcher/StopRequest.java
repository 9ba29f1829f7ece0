package org.rmqtt.launcher;

import java.io.IOException;
import java.io.PrintStream;
import java.net.ConnectException;
import java.nio.file.Path;

/** {@code rmqttd stop}: shuts a node down gracefully through its shell port, which also works where there is no SIGTERM. */
record StopRequest() implements ToolRequest {
    @Override
    public int send(Path dataDir, PrintStream out, PrintStream err) throws IOException {
        try {
            int status = new ShellRequest("stop 0", "").send(dataDir, out, err);
            if (status != 0) {
                return status;
            }
        } catch (ConnectException e) {
            throw new IOException(
                    "no node is running on the data directory " + dataDir + "; select one with --data-dir", e);
        } catch (IOException closedByTheShutdown) {
            // the lock shows whether the node stops
        }
        DataLock.awaitRelease(dataDir, 2 * Server.STOP_MILLIS);
        out.println("The node has stopped.");
        return 0;
    }
}
