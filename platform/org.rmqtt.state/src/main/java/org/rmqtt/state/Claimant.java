package org.rmqtt.state;

/**
 * Who claims a client id.
 *
 * @param identity a hash of the client's identity; 0 for an anonymous client
 * @param takeover what happens if another identity holds the session
 */
public record Claimant(long identity, Takeover takeover) {
    /** Leaves the ownership of a session as it is. */
    public static final Claimant NONE = new Claimant(0, Takeover.SHARE);

    /** The order is that of {@code TakeoverProto}. */
    public enum Takeover {
        /** The session continues as if the identity were the same. */
        SHARE,
        /** The session continues, without the messages that were addressed to its previous holder. */
        INHERIT,
        /** The session ends, as with a clean start. Only earlier releases submit this. */
        DISCARD,
        /** The claim is refused. */
        REFUSE
    }
}
