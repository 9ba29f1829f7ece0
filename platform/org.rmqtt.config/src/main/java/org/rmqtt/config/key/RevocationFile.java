package org.rmqtt.config.key;

import java.nio.file.Path;
import org.rmqtt.support.toml.StateFile;

/** The file of the revocations that a node has applied, and its cluster has not committed yet. */
public final class RevocationFile {
    private RevocationFile() {}

    /** The file in a data directory. */
    public static StateFile in(Path dataDir) {
        return new StateFile(dataDir.resolve("config").resolve("pending-revocations"));
    }
}
