package org.rmqtt.api.config;

/** A change of the {@link ClusterConfig} has failed because this node cannot reach a quorum. It can be repeated later. */
public final class NoQuorumException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    /** The message names the quorum, and says whether the change may still take effect. */
    public NoQuorumException(String message) {
        super(message);
    }
}
