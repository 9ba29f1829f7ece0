package org.rmqtt.launcher;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rmqtt.support.backup.DataFiles;
import org.rmqtt.support.lock.FolderLock;

/** Keeps a data folder for one node. */
final class DataLock {
    private static final String FILE = DataFiles.NODE_LOCK;

    /** Held until the end: a file that nobody knows any more is closed. */
    private static FolderLock held;

    private DataLock() {}

    /**
     * Takes the folder. Waits for a node that has it, which may be about to end, and says so.
     *
     * @param patienceMillis how long
     */
    static synchronized void take(Path dataDir, long patienceMillis, PrintStream err) throws IOException {
        try {
            held = FolderLock.take(dataDir, FILE, 0);
        } catch (FolderLock.InUseException e) {
            err.println(
                    "rmqttd: " + text(dataDir, e) + "; waiting up to " + patienceMillis / 1000 + " s for it to exit");
            await(dataDir, patienceMillis);
        }
    }

    /** Whether a node is running on the directory. */
    static boolean isHeld(Path dataDir) throws IOException {
        if (!Files.notExists(dataDir.resolve(FILE))) {
            try {
                awaitRelease(dataDir, 0);
            } catch (FolderLock.InUseException e) {
                return true;
            }
        }
        return false;
    }

    /** Waits until the node that has the directory has exited. */
    static void awaitRelease(Path dataDir, long timeoutMillis) throws IOException {
        FolderLock.take(dataDir, FILE, timeoutMillis).close();
    }

    private static void await(Path dataDir, long patienceMillis) throws IOException {
        try {
            held = FolderLock.take(dataDir, FILE, patienceMillis);
        } catch (FolderLock.InUseException e) {
            throw new IOException(text(dataDir, e), e);
        }
    }

    private static String text(Path dataDir, FolderLock.InUseException e) {
        return "another node has locked the data directory " + dataDir + ": " + e.holder();
    }
}
