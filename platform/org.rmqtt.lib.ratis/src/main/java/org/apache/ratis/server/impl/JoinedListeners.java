package org.apache.ratis.server.impl;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;

/**
 * Ratis' leader marks a voter that has joined as caught up, but not a listener. When a later join fails, it would stop replicating to that
 * listener, even one that has been promoted since. The flag is package-private.
 */
public final class JoinedListeners {
    private JoinedListeners() {}

    /** Marks a follower as caught up if the configuration has it as a listener. */
    public static void markCaughtUp(RaftServer.Division leader, FollowerInfo follower) {
        if (follower instanceof FollowerInfoImpl info
                && !info.isCaughtUp()
                && leader.getRaftConf().getPeer(follower.getId(), RaftPeerRole.LISTENER) != null) {
            info.catchUp();
        }
    }
}
