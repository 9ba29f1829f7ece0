package org.rmqtt.core.cluster;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** What a node remembers of its Raft membership across restarts, even if it starts without the plug-in. Thread-safe. */
public interface MembershipMarks {
    /** A fact that outlives the process. */
    enum Mark {
        /** The node has joined a cluster, and no operator has made it standalone since. */
        MEMBER,
        /** The node is new in its cluster, and does not know yet that all founders have imported their sessions. */
        FOUNDING
    }

    boolean has(Mark mark);

    /** Takes effect at once, and completes when the change is durable or has failed. It does not block. */
    CompletionStage<Void> set(Mark mark, boolean isSet);

    /** Where an operator finds a mark. */
    String location(Mark mark);

    /** Marks that last as long as the returned object. */
    static MembershipMarks inMemory() {
        Set<Mark> marks = ConcurrentHashMap.newKeySet();
        return new MembershipMarks() {
            @Override
            public boolean has(Mark mark) {
                return marks.contains(mark);
            }

            @Override
            public CompletionStage<Void> set(Mark mark, boolean isSet) {
                if (isSet) {
                    marks.add(mark);
                } else {
                    marks.remove(mark);
                }
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public String location(Mark mark) {
                return "the mark " + mark;
            }
        };
    }
}
