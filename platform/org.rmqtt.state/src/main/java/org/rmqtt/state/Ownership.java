package org.rmqtt.state;

import org.rmqtt.state.Claimant.Takeover;
import org.rmqtt.wire.OwnershipProto;

/**
 * Which identity holds a session. Identities are those of {@link Claimant}.
 *
 * @param holder 0 if the session is anonymous, so that any client may resume it
 * @param former the identity from which the holder has inherited the session, or 0
 * @param inheritedMillis when it did, or 0
 * @param isPruned whether the holder has removed a subscription since
 */
public record Ownership(long holder, long former, long inheritedMillis, boolean isPruned) {
    /** Of an anonymous session, and of one that an earlier release has created. */
    public static final Ownership NONE = new Ownership(0, 0, 0, false);

    boolean refuses(Claimant claimant) {
        return claimant.takeover() == Takeover.REFUSE && isForeign(claimant);
    }

    /** The former holder is never told that its session is present when subscriptions are missing. */
    boolean discardsFor(Claimant claimant) {
        return claimant.takeover() == Takeover.DISCARD && isForeign(claimant)
                || claimant.takeover() != Takeover.SHARE && isPruned && claimant.identity() == former;
    }

    private boolean isForeign(Claimant claimant) {
        return holder != 0 && holder != claimant.identity();
    }

    Ownership claimedBy(Claimant claimant, long timeMillis) {
        if (claimant.identity() == holder || claimant.equals(Claimant.NONE)) {
            return this;
        }
        return claimant.takeover() == Takeover.SHARE || holder == 0
                ? new Ownership(claimant.identity(), 0, inheritedMillis, false)
                : new Ownership(claimant.identity(), holder, timeMillis, false);
    }

    /** For a new session under the same client id, which has nothing of the former holder. */
    Ownership emptied() {
        return holder == 0 && former == 0 ? NONE : new Ownership(holder, former, 0, former != 0);
    }

    Ownership pruned() {
        return former == 0 || isPruned ? this : new Ownership(holder, former, inheritedMillis, true);
    }

    /** The stored form. */
    public OwnershipProto encode() {
        return OwnershipProto.newBuilder()
                .setHolder(holder)
                .setFormer(former)
                .setInheritedMillis(inheritedMillis)
                .setPruned(isPruned)
                .build();
    }

    /** Reads the stored form; an empty one is {@link #NONE}. */
    public static Ownership decode(OwnershipProto proto) {
        Ownership read =
                new Ownership(proto.getHolder(), proto.getFormer(), proto.getInheritedMillis(), proto.getPruned());
        return read.equals(NONE) ? NONE : read;
    }
}
