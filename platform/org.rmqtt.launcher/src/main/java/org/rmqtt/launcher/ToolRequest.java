package org.rmqtt.launcher;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;

/** What the command line asks for, other than to start a node. */
interface ToolRequest {
    /**
     * Asks, and waits for the answer.
     *
     * @param dataDir the data folder of the node, or null if the request {@linkplain #needsNode needs none}
     * @return the exit code
     */
    int send(Path dataDir, PrintStream out, PrintStream err) throws IOException, InterruptedException;

    /** Whether the configuration file is read to locate a node's data directory. */
    default boolean needsNode() {
        return true;
    }

    /** The exit code if it cannot be done at all. */
    default int failure() {
        return 1;
    }
}
