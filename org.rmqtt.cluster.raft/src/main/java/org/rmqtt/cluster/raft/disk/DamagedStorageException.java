package org.rmqtt.cluster.raft.disk;

import java.io.IOException;

/** The Raft storage may lack a log entry or a vote that this peer has confirmed, so the peer must not vote again. */
public final class DamagedStorageException extends IOException {
    private static final long serialVersionUID = 1;

    /** The message names the file and its defect. */
    public DamagedStorageException(String message) {
        super(message);
    }
}
