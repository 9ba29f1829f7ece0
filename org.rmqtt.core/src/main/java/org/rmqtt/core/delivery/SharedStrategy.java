package org.rmqtt.core.delivery;

import java.util.Locale;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.routing.SharedGroup;
import org.rmqtt.core.routing.SharedGroup.Member;
import org.rmqtt.core.routing.StickyAssignments;
import org.rmqtt.state.InnerIds;
import org.rmqtt.state.Rendezvous;

/**
 * The strategies of RMQTT's shared subscriptions. A connected member is preferred to an offline one, and the strategies without
 * affinity prefer a member with room to both. The state of a strategy is in the group, so groups do not affect each other.
 */
public final class SharedStrategy implements SharedPicker {
    /** How many (group, publisher) pairs {@link Kind#STICKY} remembers by default. */
    public static final int STICKY_CACHE_DEFAULT = 100_000;

    /** RMQTT's values of the key {@code strategy}. */
    public enum Kind {
        /** Any member. */
        RANDOM,
        /** The next member of the group. */
        ROUND_ROBIN,
        /** The same as {@link #ROUND_ROBIN}. */
        ROUND_ROBIN_PER_GROUP,
        /** The member that the publisher had before, as long as it is there. */
        STICKY,
        /** A member on this node if there is one. */
        LOCAL,
        /** By the publisher's client id. */
        HASH_CLIENTID,
        /** By the topic. */
        HASH_TOPIC;

        /**
         * The kind with RMQTT's name.
         *
         * @throws IllegalArgumentException if there is none
         */
        public static Kind of(String name) {
            for (Kind kind : values()) {
                if (kind.name().toLowerCase(Locale.ROOT).equals(name)) {
                    return kind;
                }
            }
            throw new IllegalArgumentException("unknown strategy");
        }
    }

    // The rank of a member is the sum of its drawbacks. The lowest rank wins.
    private static final int REMOTE = 1;
    private static final int OFFLINE = 2;
    private static final int SATURATED = 4;
    private static final int FULL = 8;

    /** 2^32 divided by the golden ratio, which spreads similar hash codes evenly. */
    private static final int SPREAD = 0x9E3779B9;

    private final Environment env;
    private final Kind kind;
    private final boolean avoidsFull;
    private final StickyAssignments.Limit stickyLimit;

    /**
     * A strategy.
     *
     * @param stickyCacheSize how many pairs {@link Kind#STICKY} remembers; when full, all are forgotten
     */
    public SharedStrategy(Environment env, Kind kind, int stickyCacheSize) {
        this.env = env;
        this.kind = kind;
        this.avoidsFull = kind != Kind.STICKY && kind != Kind.HASH_CLIENTID && kind != Kind.HASH_TOPIC;
        this.stickyLimit = new StickyAssignments.Limit(stickyCacheSize);
    }

    @Override
    public Member pick(Message message, SharedGroup group) {
        Member[] members = group.members();
        if (members.length == 0) {
            return null;
        }
        return switch (kind) {
            case RANDOM -> random(members);
            case ROUND_ROBIN, ROUND_ROBIN_PER_GROUP, LOCAL -> next(group, members);
            case STICKY -> sticky(message.origin().clientId(), group, members);
            case HASH_CLIENTID -> hashed(members, message.origin().clientId().hashCode());
            case HASH_TOPIC -> hashed(members, message.topic().hashCode());
        };
    }

    @Override
    public boolean avoidsFull() {
        return avoidsFull;
    }

    @Override
    public Member pickInsteadOfFull(Message message, SharedGroup group) {
        return avoidsFull ? pick(message, group) : null;
    }

    private int rank(Member member) {
        int rank = member.isOnline() ? 0 : OFFLINE;
        Capacity capacity = avoidsFull ? member.capacity(env) : Capacity.AVAILABLE;
        if (capacity != Capacity.AVAILABLE) {
            rank += capacity.rejects() ? FULL : SATURATED;
        }
        // in a broadcast cluster, a local queue stands for the members of each peer
        if (kind == Kind.LOCAL && (member.local() == null || InnerIds.isReserved(member.clientId()))) {
            rank += REMOTE;
        }
        return rank;
    }

    /** The next of the best members. The cursor moves past the skipped ones, so their turns are spread over all others. */
    private Member next(SharedGroup group, Member[] members) {
        int first = Math.floorMod(group.cursor().getAndIncrement(), members.length);
        int skipped = 0;
        int best = rank(members[first]);
        for (int i = 1; best != 0 && i < members.length; i++) {
            int rank = rank(members[(first + i) % members.length]);
            if (rank < best) {
                best = rank;
                skipped = i;
            }
        }
        if (skipped == 0) {
            return members[first];
        }
        group.cursor().addAndGet(skipped);
        return members[(first + skipped) % members.length];
    }

    /** Each of the best members is equally likely. */
    private Member random(Member[] members) {
        Member chosen = members[env.randomInt(members.length)];
        if (rank(chosen) == 0) {
            return chosen;
        }
        int best = Integer.MAX_VALUE;
        int count = 0;
        for (Member member : members) {
            int rank = rank(member);
            if (rank < best) {
                best = rank;
                count = 0;
            }
            if (rank == best && env.randomInt(++count) == 0) {
                chosen = member;
            }
        }
        return chosen;
    }

    private Member sticky(String publisher, SharedGroup group, Member[] members) {
        StickyAssignments assignments = group.sticky(stickyLimit);
        String last = assignments.memberOf(publisher);
        for (Member member : members) {
            if (member.clientId().equals(last) && member.isOnline()) {
                return member;
            }
        }
        Member chosen = next(group, members);
        assignments.assign(publisher, chosen.clientId());
        return chosen;
    }

    /** The keys of an offline member are spread over the connected ones by rendezvous hashing. No other key moves. */
    private static Member hashed(Member[] members, int hash) {
        Member chosen = members[(int) (Integer.toUnsignedLong(hash * SPREAD) * members.length >>> Integer.SIZE)];
        if (chosen.isOnline()) {
            return chosen;
        }
        long best = Long.MIN_VALUE;
        for (Member member : members) {
            long weight = member.isOnline() ? Rendezvous.weight(member.clientId(), hash) : Long.MIN_VALUE;
            if (weight > best) {
                best = weight;
                chosen = member;
            }
        }
        return chosen;
    }
}
