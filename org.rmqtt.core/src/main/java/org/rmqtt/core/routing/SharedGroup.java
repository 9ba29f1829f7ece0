package org.rmqtt.core.routing;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.rmqtt.api.lease.WorkQueues;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.plugin.SharedSubscriptionStrategy;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.limits.capacity.ReportedCapacity;
import org.rmqtt.state.ClientRecord;

/** The members of one shared group of one filter, on all nodes. One thread writes; readers see an unchanging array. */
public final class SharedGroup {
    /**
     * The Retain Handling, which means nothing else in a shared subscription, that puts the queue for a broadcast peer on standby: it is a
     * member only while the group has no other one.
     */
    public static final int STANDBY = 1;

    private static final Member[] NOBODY = {};

    private final String name;
    private final AtomicInteger cursor = new AtomicInteger();
    private volatile StickyAssignments sticky;

    /** Includes those on standby. */
    private volatile Member[] all = NOBODY;

    private volatile Member[] members = NOBODY;
    private volatile Part part;
    private volatile boolean readsQueue;

    private record Part(Member[] of, SharedGroup group) {}

    SharedGroup(String name) {
        this.name = name;
        this.readsQueue = name.startsWith(WorkQueues.GROUP_PREFIX);
    }

    /**
     * One member.
     *
     * @param client the client
     * @param nodeId the node that owns it
     * @param local where to deliver if this is that node, else null
     * @param filter the whole filter
     * @param options the options
     * @param reported what another node has reported of the member's queue
     * @param table knows whether it rejects publishers
     */
    public record Member(
            ClientRecord client,
            long nodeId,
            LocalSubscription local,
            TopicFilter filter,
            SubscriptionOptions options,
            ReportedCapacity reported,
            CapacityTable table)
            implements SharedSubscriptionStrategy.Member {
        @Override
        public String clientId() {
            return client.clientId();
        }

        /** Whether its session has copies: it goes with the client then, and knows which messages it has had. */
        public boolean hasCopies() {
            return client.inbox() != null;
        }

        @Override
        public boolean isOnline() {
            return local == null ? client.isOnline() : local.client().isOnline();
        }

        private boolean isStandby() {
            return options.retainHandling() == STANDBY && SessionKind.of(clientId()) instanceof SessionKind.PeerQueue;
        }

        /** Whether it has room for a message, as far as this node knows. */
        public Capacity capacity(Environment env) {
            if (table.isFull(this)) {
                return Capacity.FULL;
            }
            if (local == null) {
                return reported.get(env);
            }
            return local.client().isFull() ? Capacity.SATURATED : Capacity.AVAILABLE;
        }

        /** Whether a member with room is to be preferred. */
        public boolean isFull(Environment env) {
            return capacity(env) != Capacity.AVAILABLE;
        }
    }

    /** The name of the group. */
    public String name() {
        return name;
    }

    /** The round-robin position, which all loops of this node share. */
    public AtomicInteger cursor() {
        return cursor;
    }

    /** The state of the {@code sticky} strategy, which counts towards a limit for all groups. */
    public StickyAssignments sticky(StickyAssignments.Limit limit) {
        StickyAssignments known = sticky;
        return known != null && known.countsTowards(limit) ? known : newSticky(limit);
    }

    private synchronized StickyAssignments newSticky(StickyAssignments.Limit limit) {
        if (sticky == null || !sticky.countsTowards(limit)) {
            sticky = limit.newAssignments();
        }
        return sticky;
    }

    /** The members of now in the order of subscribing; not to be changed. */
    public Member[] members() {
        return members;
    }

    /** Whether the members get their messages from a work queue, and none by routing. */
    public boolean readsQueue() {
        return readsQueue;
    }

    private static boolean isQueue(String clientId) {
        return SessionKind.of(clientId) instanceof SessionKind.WorkQueue;
    }

    /** The member that has this client identifier, or null. */
    public Member member(String clientId) {
        for (Member member : all) {
            if (member.clientId().equals(clientId)) {
                return member;
            }
        }
        return null;
    }

    /** A member that is somebody else than a client of this node, one with a connection if there is any; or null. */
    public Member otherThan(LocalClient client) {
        Member other = otherThan(client, members);
        return other == null ? otherThan(client, all) : other;
    }

    private static Member otherThan(LocalClient client, Member[] members) {
        Member other = null;
        for (Member member : members) {
            boolean same = member.local() != null && member.local().client() == client;
            if (!same && (other == null || !other.isOnline() && member.isOnline())) {
                other = member;
            }
        }
        return other;
    }

    void put(Member member) {
        readsQueue = readsQueue || isQueue(member.clientId());
        Member[] old = all;
        for (int i = 0; i < old.length; i++) {
            if (old[i].clientId().equals(member.clientId())) {
                Member[] changed = old.clone();
                changed[i] = member;
                set(changed);
                return;
            }
        }
        Member[] grown = Arrays.copyOf(old, old.length + 1);
        grown[old.length] = member;
        set(grown);
    }

    void remove(String clientId) {
        Member[] old = all;
        for (int i = 0; i < old.length; i++) {
            if (old[i].clientId().equals(clientId)) {
                Member[] shrunk = new Member[old.length - 1];
                System.arraycopy(old, 0, shrunk, 0, i);
                System.arraycopy(old, i + 1, shrunk, i, shrunk.length - i);
                set(shrunk);
                if (isQueue(clientId)) {
                    readsQueue = Arrays.stream(shrunk).map(Member::clientId).anyMatch(SharedGroup::isQueue);
                }
                return;
            }
        }
    }

    private void set(Member[] next) {
        all = next;
        long standby = Arrays.stream(next).filter(Member::isStandby).count();
        members = standby == 0 || standby == next.length
                ? next
                : Arrays.stream(next).filter(member -> !member.isStandby()).toArray(Member[]::new);
    }

    boolean isEmpty() {
        return members.length == 0;
    }

    /** A group of some of the members, which always the same test chooses; this one if it chooses none or all. */
    public SharedGroup preferring(Predicate<Member> chosen) {
        Part known = part;
        Member[] now = members;
        if (known == null || known.of != now) {
            SharedGroup some = new SharedGroup(name);
            some.set(Arrays.stream(now).filter(chosen).toArray(Member[]::new));
            known = new Part(now, some.isEmpty() || some.members.length == now.length ? this : some);
            part = known;
        }
        return known.group;
    }
}
