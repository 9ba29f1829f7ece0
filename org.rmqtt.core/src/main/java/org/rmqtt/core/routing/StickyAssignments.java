package org.rmqtt.core.routing;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jetbrains.annotations.Nullable;

/** The member that the {@code sticky} strategy has assigned to each publisher of one shared group. Thread-safe. */
public final class StickyAssignments {
    private final Limit limit;

    /** Replaced instead of cleared, which frees its table too. */
    private volatile Map<String, String> memberByPublisher = new ConcurrentHashMap<>();

    /** Bounds the assignments of all groups together. When the bound is reached, all are cleared. */
    public static final class Limit {
        private final int max;

        /** Weak, so that the assignments are freed with their group. */
        private final Set<StickyAssignments> groups = Collections.newSetFromMap(new WeakHashMap<>());

        private int count;

        /** A limit of {@code max} assignments. */
        public Limit(int max) {
            this.max = max;
        }

        StickyAssignments newAssignments() {
            return new StickyAssignments(this);
        }

        private synchronized void assign(StickyAssignments group, String publisher, String member) {
            if (!group.memberByPublisher.containsKey(publisher)) {
                if (count >= max) {
                    groups.forEach(each -> each.memberByPublisher = new ConcurrentHashMap<>());
                    groups.clear();
                    count = 0;
                }
                groups.add(group);
                count++;
            }
            group.memberByPublisher.put(publisher, member);
        }
    }

    private StickyAssignments(Limit limit) {
        this.limit = limit;
    }

    boolean countsTowards(Limit someLimit) {
        return limit == someLimit;
    }

    /** The client id of the publisher's member. */
    public @Nullable String memberOf(String publisher) {
        return memberByPublisher.get(publisher);
    }

    /** Assigns a member, by its client id. */
    public void assign(String publisher, String member) {
        limit.assign(this, publisher, member);
    }
}
