package org.rmqtt.bridge;

/**
 * The server has rejected a message or a batch, and the connection is still usable. The engine decides by evidence whether the message or the
 * destination is at fault, as after {@link Parcel#refused}.
 */
public final class RejectedException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final boolean mayBeOutage;

    /** The reason is shown to operators, and must not contain credentials. */
    public RejectedException(String reason) {
        this(reason, false);
    }

    /**
     * A rejection of a batch.
     *
     * @param mayBeOutage whether servers also respond in this way during an outage, so that a dead letter needs more evidence
     */
    public RejectedException(String reason, boolean mayBeOutage) {
        super(reason);
        this.mayBeOutage = mayBeOutage;
    }

    boolean mayBeOutage() {
        return mayBeOutage;
    }
}
